using System.Collections.Immutable;

namespace FedActors.Learning.Models;

/// <summary>
/// The trained subset of a model's tensors, for a run that does not train the whole model. Only these tensors are exchanged;
/// the others keep their initial values.
/// </summary>
internal sealed class ModelPart
{
    private readonly ModelVector _first;
    private readonly ImmutableArray<(TensorShape Whole, TensorShape Own)> _tensors;

    /// <summary>Selects the trained tensors.</summary>
    /// <param name="first">The complete initial model. It must not be modified afterwards.</param>
    /// <param name="patterns">The patterns that select the trained tensors (see <see cref="TensorPatterns"/>).</param>
    /// <exception cref="ArgumentException">
    /// A pattern matches no tensor. The message lists the existing tensors, without a final full stop.
    /// </exception>
    public ModelPart(ModelVector first, IReadOnlyList<string> patterns)
    {
        if (TensorPatterns.FlawOf(patterns, first.Shape) is { } flaw)
        {
            throw new ArgumentException(flaw);
        }

        _first = first;
        TensorShape[] trained = [.. TensorPatterns.Choose(patterns, first.Shape)];
        Shape = ModelShape.Pack(trained);
        _tensors = [.. trained.Zip(Shape.Tensors)];
    }

    public ModelShape Shape { get; }

    public ModelVector Whole => _first;

    public ModelVector First()
    {
        var own = new ModelVector(Shape);
        Take(_first.Values, own.Values);
        return own;
    }

    /// <summary>
    /// Returns the frozen tensors. They must be identical at all sites, or the sites would train different models.
    /// </summary>
    public ModelRest Rest(TensorRoles? roles = null)
    {
        StoredTensor[] rest = [.. TensorFile.Of(_first).Tensors.Where(tensor => Shape.Find(tensor.Name) is null)];
        return new ModelRest(() => rest, roles) { FrozenDigests = rest.Take(1).Select(_ => new TensorFile(rest).Digest()) };
    }

    /// <summary>Combines the trained part with the frozen tensors of the initial model.</summary>
    /// <param name="part">The trained part. Any values after it in the vector are ignored.</param>
    public ModelVector Join(ReadOnlySpan<float> part)
    {
        ModelVector whole = _first.Copy();
        Put(part, whole.Values);
        return whole;
    }

    /// <summary>Copies the trained part into a complete vector, leaving the other values unchanged.</summary>
    public void Put(ReadOnlySpan<float> part, Span<float> whole)
    {
        foreach ((TensorShape there, TensorShape here) in _tensors)
        {
            part.Slice(here.Offset, here.Length).CopyTo(whole[there.Offset..]);
        }
    }

    public void Take(ReadOnlySpan<float> whole, Span<float> part)
    {
        foreach ((TensorShape there, TensorShape here) in _tensors)
        {
            whole.Slice(there.Offset, there.Length).CopyTo(part[here.Offset..]);
        }
    }
}
