using System.Collections.Immutable;
using System.IO.Enumeration;

namespace FedActors.Core.Vectors;

/// <summary>The named tensors of a model, laid one after another over a flat float32[d] in the order given.</summary>
public sealed class ModelShape : IEquatable<ModelShape>
{
    /// <summary>The most elements a model can have: one .NET array, less room for loops that step past its end.</summary>
    public const int DimensionMax = 2_140_000_000;

    internal const string RunningVariance = "running_var";

    private readonly ImmutableArray<TensorShape> _tensors;

    private ModelShape(ImmutableArray<TensorShape> tensors, int dimension)
    {
        _tensors = tensors;
        Dimension = dimension;
        Buffers = [.. tensors.Where(tensor => tensor.IsBuffer)];
    }

    /// <summary>d: how many float32 elements all tensors have together.</summary>
    public int Dimension { get; }

    /// <summary>The tensors in the order in which they lie in the flat vector.</summary>
    public IReadOnlyList<TensorShape> Tensors => _tensors;

    /// <summary>The tensors that are averaged and never take a strategy's step.</summary>
    internal IReadOnlyList<TensorShape> Buffers { get; }

    /// <summary>A model that is one flat vector without further structure.</summary>
    /// <param name="dimension">d, one or more.</param>
    /// <param name="name">The name of the only tensor.</param>
    public static ModelShape Flat(int dimension, string name = "weights") => Of((name, [dimension]));

    /// <summary>Lays the named tensors one after another.</summary>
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
                throw new ArgumentException($"Tensor names must be unique and not empty; found '{name}' again or empty.", nameof(tensors));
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

    /// <summary>Lays tensors of other shapes one after another, with their roles.</summary>
    internal static ModelShape Pack(IReadOnlyList<TensorShape> tensors) =>
        Of([.. tensors.Select(tensor => (tensor.Name, tensor.Dimensions.ToArray()))])
            .WithBuffers(tensors.Where(tensor => tensor.IsBuffer).Select(tensor => tensor.Name).ToHashSet().Contains);

    /// <summary>Whether the name is PyTorch's for a running statistic of normalisation.</summary>
    internal static bool IsRunningStatistic(string name) => name[(name.LastIndexOf('.') + 1)..] is "running_mean" or RunningVariance;

    /// <summary>An equal shape: roles are no part of a model's layout or digest.</summary>
    internal ModelShape WithBuffers(Func<string, bool> isBuffer) =>
        new([.. _tensors.Select(tensor => tensor with { IsBuffer = isBuffer(tensor.Name) })], Dimension);

    /// <summary>The tensor of that name, or null where the model has none.</summary>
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
        string.Join(", ", _tensors.Select(tensor => $"{tensor.Name}[{string.Join('x', tensor.Dimensions)}]"));

    private static void ThrowIfTooLarge(long dimension)
    {
        if (dimension > DimensionMax)
        {
            throw new ArgumentException(
                $"The model has {dimension} values or more, and the limit is {DimensionMax}. Train fewer tensors, such as LoRA adapters.");
        }
    }
}

/// <summary>One named tensor of a model: its dimensions in C order and where it starts in the flat vector.</summary>
/// <param name="Name">Unique within the model, as a Python user would see it, for example <c>layers.0.weight</c>.</param>
/// <param name="Dimensions">Positive sizes; empty for a scalar.</param>
/// <param name="Offset">Index of the first element in the flat float32[d].</param>
/// <param name="Length">Number of elements: the product of the dimensions.</param>
public sealed record TensorShape(string Name, IReadOnlyList<int> Dimensions, int Offset, int Length)
{
    /// <summary>Whether it holds statistics that are averaged over the sites, such as a running mean, and is not trained.</summary>
    internal bool IsBuffer { get; init; }
}

/// <summary>Chooses tensors by their names, as settings do: <c>head.*</c>, <c>*.bias</c>. A star stands for any text, dots too, and a question mark for one letter.</summary>
internal static class TensorPatterns
{
    private const int NamesShown = 12;

    public static IEnumerable<TensorShape> Choose(IReadOnlyList<string> patterns, ModelShape model) =>
        model.Tensors.Where(tensor => FitAny(patterns, [tensor.Name]));

    /// <summary>Whether a pattern fits one of a tensor's names.</summary>
    public static bool FitAny(IReadOnlyList<string> patterns, IEnumerable<string> names) =>
        names.Any(name => patterns.Any(pattern => Fits(pattern, name)));

    /// <summary>What is wrong with patterns, as a sentence without its end that names the tensors there are; null where each fits one.</summary>
    public static string? FlawOf(IReadOnlyList<string> patterns, ModelShape model) => FlawOf(patterns, [.. model.Tensors.Select(tensor => tensor.Name)]);

    public static string? FlawOf(IReadOnlyList<string> patterns, IReadOnlyList<string> names) =>
        patterns.FirstOrDefault(pattern => !FitAny([pattern], names)) is not { } none ? null
        : $"\"{none}\" fits no tensor of the model, which has {Some(names, NamesShown)}";

    /// <summary>The first few names, for a message.</summary>
    public static string Some(IReadOnlyList<string> names, int shown) =>
        names.Count == 0 ? "none" : string.Join(", ", names.Take(shown)) + (names.Count > shown ? $" and {names.Count - shown} more" : "");

    private static bool Fits(string pattern, string name) => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);
}
