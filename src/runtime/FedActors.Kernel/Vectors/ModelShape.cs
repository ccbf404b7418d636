using System.Collections.Immutable;
using System.IO.Enumeration;

namespace FedActors.Core.Vectors;

/// <summary>The named tensors of a model, laid out consecutively in one flat float32 vector.</summary>
public sealed class ModelShape : IEquatable<ModelShape>
{
    /// <summary>
    /// The maximum number of elements in a model: the .NET array limit, minus headroom for loop indices that step past the end
    /// of the array.
    /// </summary>
    public const int DimensionMax = 2_140_000_000;

    internal const string RunningVariance = "running_var";

    private readonly ImmutableArray<TensorShape> _tensors;

    private ModelShape(ImmutableArray<TensorShape> tensors, int dimension)
    {
        _tensors = tensors;
        Dimension = dimension;
        Buffers = [.. tensors.Where(tensor => tensor.IsBuffer)];
    }

    /// <summary>The total number of float32 elements in all tensors, d.</summary>
    public int Dimension { get; }

    /// <summary>The tensors, in their order in the flat vector.</summary>
    public IReadOnlyList<TensorShape> Tensors => _tensors;

    /// <summary>
    /// The buffer tensors, such as running statistics. They are averaged directly and bypass the strategy's server step.
    /// </summary>
    internal IReadOnlyList<TensorShape> Buffers { get; }

    /// <summary>The running means and variances of batch normalisation.</summary>
    internal IReadOnlyList<TensorShape> Statistics => field ??= [.. _tensors.Where(tensor => IsRunningStatistic(tensor.Name))];

    /// <summary>Returns the shape of a model that is a single flat vector.</summary>
    /// <param name="dimension">The number of elements, d; at least 1.</param>
    /// <param name="name">The name of the only tensor.</param>
    public static ModelShape Flat(int dimension, string name = "weights") => Of((name, [dimension]));

    /// <summary>Lays out the named tensors consecutively.</summary>
    /// <exception cref="ArgumentException">A name is empty or repeats, a size is not positive, or d exceeds <see cref="DimensionMax"/>.</exception>
    public static ModelShape Of(params ReadOnlySpan<(string Name, int[] Dimensions)> tensors)
    {
        var laid = ImmutableArray.CreateBuilder<TensorShape>(tensors.Length);
        var names = new HashSet<string>(StringComparer.Ordinal);
        long offset = 0;
        foreach ((string name, int[] dimensions) in tensors)
        {
            if (name.Length == 0 || !names.Add(name))
            {
                throw new ArgumentException($"Tensor names must be unique and not empty; '{name}' is a duplicate or "
                    + "empty.", nameof(tensors));
            }

            long length = 1;
            foreach (int size in dimensions)
            {
                if (size <= 0)
                {
                    throw new ArgumentException($"Tensor '{name}' has a dimension of {size}; every dimension must be positive.", nameof(tensors));
                }

                length = checked(length * size);
                ThrowIfTooLarge(offset + length);
            }

            laid.Add(new TensorShape(name, [.. dimensions], (int)offset, (int)length));
            offset += length;
        }

        return new ModelShape(laid.ToImmutable(), (int)offset);
    }

    /// <summary>Lays out tensors from other shapes consecutively, preserving their flags.</summary>
    internal static ModelShape Pack(IReadOnlyList<TensorShape> tensors) =>
        Of([.. tensors.Select(tensor => (tensor.Name, tensor.Dimensions.ToArray()))]).WithFlagsOf(tensors);

    /// <summary>Whether the name is a PyTorch name for a running statistic of a normalisation layer.</summary>
    internal static bool IsRunningStatistic(string name) => name[(name.LastIndexOf('.') + 1)..] is "running_mean" or RunningVariance;

    /// <summary>
    /// Returns a copy of this shape with the matching tensors flagged as buffers. The flags do not affect equality or the
    /// model's digest.
    /// </summary>
    internal ModelShape WithBuffers(Func<string, bool> isBuffer) =>
        new([.. _tensors.Select(tensor => tensor with { IsBuffer = isBuffer(tensor.Name) })], Dimension);

    /// <summary>Returns a copy of this shape in which these buffers are <see cref="TensorShape.IsFixed"/>.</summary>
    internal ModelShape WithFixed(IEnumerable<string> names)
    {
        HashSet<string> chosen = [.. names];
        return new([.. _tensors.Select(tensor => tensor with { IsFixed = chosen.Contains(tensor.Name) })], Dimension);
    }

    /// <summary>Returns a copy of this shape whose tensors have the flags of those with the same names.</summary>
    internal ModelShape WithFlagsOf(IReadOnlyList<TensorShape> others) =>
        WithBuffers(others.Where(tensor => tensor.IsBuffer).Select(tensor => tensor.Name).ToHashSet().Contains)
            .WithFixed(others.Where(tensor => tensor.IsFixed).Select(tensor => tensor.Name));

    /// <summary>Returns the tensor with the given name, or null if there is none.</summary>
    public TensorShape? Find(string name) => _tensors.FirstOrDefault(tensor => tensor.Name == name);

    /// <inheritdoc/>
    public bool Equals(ModelShape? other) =>
        other is not null
        && Dimension == other.Dimension
        && _tensors.Length == other._tensors.Length
        && _tensors.Zip(other._tensors).All(pair => pair.First.Name == pair.Second.Name
            && pair.First.Dimensions.SequenceEqual(pair.Second.Dimensions));

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ModelShape);

    /// <inheritdoc/>
    public override int GetHashCode() => (Dimension * 31) + _tensors.Length;

    /// <inheritdoc/>
    public override string ToString() =>
        InvariantText.Join(", ", _tensors.Select(tensor => $"{tensor.Name}[{InvariantText.Join('x', tensor.Dimensions)}]"));

    private static void ThrowIfTooLarge(long dimension)
    {
        if (dimension > DimensionMax)
        {
            throw new ArgumentException(
                $"The model has {dimension} values or more, but the limit is {DimensionMax}. Train fewer tensors, such as LoRA "
                + "adapters.");
        }
    }
}

/// <summary>One named tensor of a model: its dimensions in row-major (C) order and its offset in the flat vector.</summary>
/// <param name="Name">The name, unique within the model, as it appears in Python; for example <c>layers.0.weight</c>.</param>
/// <param name="Dimensions">The size of each dimension, all positive; empty for a scalar.</param>
/// <param name="Offset">The index of the tensor's first element in the flat vector.</param>
/// <param name="Length">Number of elements: the product of the dimensions.</param>
public sealed record TensorShape(string Name, IReadOnlyList<int> Dimensions, int Offset, int Length)
{
    /// <summary>
    /// Whether the tensor holds untrained statistics, such as a running mean, that are averaged over the sites.
    /// </summary>
    internal bool IsBuffer { get; init; }

    /// <summary>Whether the server leaves this buffer as it is, because the run's noise would destroy its integers.</summary>
    internal bool IsFixed { get; init; }
}

/// <summary>
/// Matches tensor names against the patterns in settings, such as <c>head.*</c> or <c>*.bias</c>. An asterisk matches any text,
/// including dots, and a question mark matches one character.
/// </summary>
internal static class TensorPatterns
{
    private const int NamesShown = 12;

    public static IEnumerable<TensorShape> Choose(IReadOnlyList<string> patterns, ModelShape model) =>
        model.Tensors.Where(tensor => FitAny(patterns, [tensor.Name]));

    /// <summary>Whether any pattern matches any of a tensor's names.</summary>
    public static bool FitAny(IReadOnlyList<string> patterns, IEnumerable<string> names) =>
        names.Any(name => patterns.Any(pattern => Fits(pattern, name)));

    /// <summary>
    /// Returns an error message, without a final full stop, for the first pattern that matches no tensor; null if all patterns
    /// match.
    /// </summary>
    public static string? FlawOf(IReadOnlyList<string> patterns, ModelShape model) => FlawOf(patterns, [.. model.Tensors.Select(tensor => tensor.Name)]);

    public static string? FlawOf(IReadOnlyList<string> patterns, IReadOnlyList<string> names) =>
        patterns.FirstOrDefault(pattern => !FitAny([pattern], names)) is not { } none ? null
        : $"\"{none}\" matches no tensor of the model, which has {Some(names, NamesShown)}";

    /// <summary>Formats the first few names for use in a message.</summary>
    public static string Some(IReadOnlyList<string> names, int shown) =>
        names.Count == 0 ? "none" : string.Join(", ", names.Take(shown)) + (names.Count > shown ? $" and {names.Count - shown} more" : "");

    private static bool Fits(string pattern, string name) => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
}
