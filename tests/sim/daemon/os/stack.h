// Lets one thread of the kernel run many threads of the program, each with its own stack and thread_local
// variables. A switch costs a few instructions; to hand over between two threads of the kernel costs
// microseconds. x86-64 only.
#pragma once

namespace tributary::sim::os {

class Stack {
 public:
  // That of the caller.
  Stack();
  // A new one. The first switch to it calls `entry`, which must not return.
  explicit Stack(void (*entry)());

  // Called on this stack. Returns when another one switches back.
  void switch_to(const Stack& next);

 private:
  void* top_ = nullptr;
  void* thread_pointer_ = nullptr;
};

}  // namespace tributary::sim::os
