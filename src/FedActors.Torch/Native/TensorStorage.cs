using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Native;

/// <summary>Moves tensors of any element type to and from safetensors files.</summary>
internal static class TensorStorage
{
    private static readonly Dictionary<ScalarType, SafetensorsDtype> Types = new()
    {
        [ScalarType.Bool] = SafetensorsDtype.Bool,
        [ScalarType.Byte] = SafetensorsDtype.U8,
        [ScalarType.Int8] = SafetensorsDtype.I8,
        [ScalarType.Int16] = SafetensorsDtype.I16,
        [ScalarType.Int32] = SafetensorsDtype.I32,
        [ScalarType.Int64] = SafetensorsDtype.I64,
        [ScalarType.Float16] = SafetensorsDtype.F16,
        [ScalarType.BFloat16] = SafetensorsDtype.BF16,
        [ScalarType.Float32] = SafetensorsDtype.F32,
        [ScalarType.Float64] = SafetensorsDtype.F64,
        [ScalarType.ComplexFloat32] = SafetensorsDtype.C64,
    };

    public static bool CanStore(Tensor tensor) => Types.ContainsKey(tensor.dtype) && !tensor.is_sparse && tensor.numel() > 0;

    /// <inheritdoc cref="TrainerMessage.Tensor.IntegerType"/>
    public static string? FindIntegerType(Tensor tensor)
    {
        using DisposeScope scope = NewDisposeScope();
        string type = Types[tensor.dtype].Text();
        bool isExact = IntegerTensor.IsInteger(type) && tensor.cpu().to(float64).abs().max().ToDouble() <= IntegerTensor.ExactMax;
        return isExact ? type : null;
    }

    public static StoredTensor Describe(string name, Tensor tensor)
    {
        var form = new SafetensorsTensor(
            name, Types[tensor.dtype], [.. tensor.shape.Select(size => (ulong)size)],
            (ulong)(tensor.numel() * tensor.ElementSize));
        return new StoredTensor(form, sink =>
        {
            using DisposeScope scope = NewDisposeScope();
            sink(tensor.detach().cpu().contiguous().bytes);
        });
    }

    /// <summary>Overwrites a tensor with a stored one of the same shape, and converts the element type if necessary.</summary>
    /// <exception cref="ArgumentException">TorchSharp lacks the stored element type.</exception>
    public static void Fill(Tensor tensor, StoredTensor stored)
    {
        // Float32 tensors take the values that the rest of FedActors reads from the file.
        stored = tensor.dtype == float32 ? stored : stored.Exact;
        if (!Types.ContainsValue(stored.Form.Dtype))
        {
            throw new ArgumentException($"the file has {stored.Name} as {stored.Form.Dtype.Text()}, which TorchSharp cannot "
                + "read. Save it as float32 or int64");
        }

        using IDisposable untracked = no_grad();
        using DisposeScope scope = NewDisposeScope();
        Tensor read = empty(tensor.shape, Types.Single(pair => pair.Value == stored.Form.Dtype).Key, CPU);
        int done = 0;
        stored.Write(piece =>
        {
            piece.CopyTo(read.bytes[done..]);
            done += piece.Length;
        });
        tensor.copy_(read);
    }
}
