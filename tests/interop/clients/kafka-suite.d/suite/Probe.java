package suite;

import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Requests the metadata from one particular broker. */
public final class Probe {
    private static final int TIMEOUT_MS = 5_000;

    private final int port;
    private final boolean sasl;

    Probe(int port, boolean sasl) {
        this.port = port;
        this.sasl = sasl;
    }

    /** Null stands for all topics. The request does not create topics. */
    public MetadataResponse metadata(List<String> topics) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            if (sasl) authenticate(socket);
            MetadataRequest.Builder request = topics == null ? MetadataRequest.Builder.allTopics()
                : new MetadataRequest.Builder(topics, false);
            return (MetadataResponse) send(socket, request.build((short) 9));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void authenticate(Socket socket) throws IOException {
        send(socket, new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN")).build((short) 1));
        byte[] token = ("\0" + ExternalCluster.USER + "\0" + ExternalCluster.PASSWORD).getBytes(StandardCharsets.UTF_8);
        send(socket, new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(token)).build((short) 2));
    }

    private static AbstractResponse send(Socket socket, AbstractRequest request) throws IOException {
        ApiKeys api = request.apiKey();
        RequestHeader header = new RequestHeader(api, request.version(), "probe", 1);
        ByteBuffer bytes = request.serializeWithHeader(header);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        ByteBuffer frame = ByteBuffer.allocate(4 + bytes.remaining()).putInt(bytes.remaining()).put(bytes);
        out.write(frame.array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        return AbstractResponse.parseResponse(ByteBuffer.wrap(answer), header);
    }
}
