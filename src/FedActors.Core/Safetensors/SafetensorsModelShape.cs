namespace FedActors.Core.Safetensors;

internal static class SafetensorsModelShape
{
    /// <summary>Returns the model shape formed by the file's tensors, ordered by byte offset.</summary>
    public static ModelShape Of(SafetensorsHeader header)
    {
        var tensors = new (string Name, int[] Dimensions)[header.Entries.Count];
        for (int i = 0; i < tensors.Length; i++)
        {
            SafetensorsEntry entry = header.Entries[i];
            RequireFloat(entry);
            SafetensorsFault.ShapeMismatch.Require(
                entry.Name.Length > 0 && entry.Shape.All(size => size is > 0 and <= ModelShape.DimensionMax),
                $"tensor '{entry.Name}' has the shape [{string.Join(", ", entry.Shape)}]; each tensor of a model must have a "
                + $"name and dimensions from 1 to {ModelShape.DimensionMax}.");
            tensors[i] = (entry.Name, [.. entry.Shape.Select(size => (int)size)]);
        }

        try
        {
            return ModelShape.Of(tensors);
        }
        catch (ArgumentException exception)
        {
            throw new SafetensorsException(SafetensorsFault.ShapeMismatch, exception.Message);
        }
    }

    /// <summary>Throws unless the file contains exactly the model's tensors.</summary>
    public static void Require(SafetensorsHeader header, ModelShape expected)
    {
        Dictionary<string, TensorShape> wanted = expected.Tensors.ToDictionary(tensor => tensor.Name, StringComparer.Ordinal);
        foreach (SafetensorsEntry entry in header.Entries)
        {
            RequireFloat(entry);
            SafetensorsFault.ShapeMismatch.Require(
                wanted.Remove(entry.Name, out TensorShape? tensor), $"tensor '{entry.Name}' is not part of the model, whose {expected.Tensors.Count} tensors have other names.");
            SafetensorsFault.ShapeMismatch.Require(
                entry.Shape.SequenceEqual(tensor!.Dimensions.Select(size => (ulong)size)),
                $"tensor '{entry.Name}' has the shape [{InvariantText.Join(", ", entry.Shape)}]; the model expects "
                + $"[{InvariantText.Join(", ", tensor.Dimensions)}].");
        }

        SafetensorsFault.ShapeMismatch.Require(
            wanted.Count == 0,
            $"tensor '{expected.Tensors.First(tensor => wanted.ContainsKey(tensor.Name)).Name}' is missing, along with "
            + $"{wanted.Count - 1} other tensor(s); the file has {header.Entries.Count} tensors.");
    }

    public static bool IsParameter(SafetensorsDtype dtype) =>
        dtype is SafetensorsDtype.F32 or SafetensorsDtype.F16 or SafetensorsDtype.BF16 or SafetensorsDtype.F64;

    private static void RequireFloat(SafetensorsEntry entry) => SafetensorsFault.TypeNotSupported.Require(
        IsParameter(entry.Dtype), $"tensor '{entry.Name}' is {entry.Dtype.Text()}; parameters can be F32, F16, BF16 or F64.");
}
