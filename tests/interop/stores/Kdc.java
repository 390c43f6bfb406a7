import java.io.File;
import org.apache.hadoop.shaded.org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;

/** Knows the users of a Kerberos realm on this machine: Kdc DIRECTORY PORT PRINCIPAL... writes a krb5.conf and a keytab for each. */
public class Kdc {
  public static void main(String[] arguments) throws Exception {
    File directory = new File(arguments[0]);
    SimpleKdcServer kdc = new SimpleKdcServer();
    kdc.setWorkDir(directory);
    kdc.setKdcRealm("EXAMPLE.COM");
    kdc.setKdcHost("127.0.0.1");
    kdc.setAllowUdp(false);
    kdc.setKdcTcpPort(Integer.parseInt(arguments[1]));
    kdc.init();
    kdc.start();
    for (int i = 2; i < arguments.length; i++) {
      kdc.createPrincipals(arguments[i]);
      kdc.exportPrincipal(arguments[i], new File(directory, arguments[i].split("/")[0] + ".keytab"));
    }
    System.out.println("ready");
    Thread.currentThread().join();
  }
}
