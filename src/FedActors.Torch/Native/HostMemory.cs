using static TorchSharp.torch;

namespace FedActors.Torch.Native;

/// <summary>Moves values between spans and tensors of any device and memory layout. Call it inside a dispose scope.</summary>
internal static class HostMemory
{
    /// <summary>Copies values into a new tensor on the CPU.</summary>
    public static Tensor TensorOf(ReadOnlySpan<float> values, params long[] shape)
    {
        Tensor tensor = empty(shape, float32, CPU);
        values.CopyTo(ValuesOf(tensor));
        return tensor;
    }

    /// <summary>Returns a tensor's values in row-major order. They are valid until the dispose scope ends.</summary>
    public static ReadOnlySpan<float> Read(Tensor tensor) => ValuesOf(tensor.detach().cpu().to_type(float32).contiguous());

    /// <summary>Returns the memory of a contiguous float32 tensor on the CPU.</summary>
    public static Span<float> ValuesOf(Tensor tensor) => tensor.numel() == 0 ? [] : MemoryMarshal.Cast<byte, float>(tensor.bytes);

    /// <summary>
    /// Returns a value that is equal for all names of a tied tensor. A handle points to a C++ tensor, whose only field points
    /// to the shared implementation.
    /// </summary>
    public static nint IdentityOf(Tensor tensor) => Marshal.ReadIntPtr(tensor.Handle);
}
