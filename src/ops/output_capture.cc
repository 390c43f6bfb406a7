#include "tributary/ops/output_capture.h"

namespace tributary::ops {
namespace {
thread_local OutputCapture* on_this_thread = nullptr;
}  // namespace

OutputCapture::OutputCapture() { on_this_thread = this; }
OutputCapture::~OutputCapture() { on_this_thread = nullptr; }
OutputCapture* OutputCapture::current() { return on_this_thread; }

}  // namespace tributary::ops
