namespace FedActors.Learning.Models;

/// <summary>
/// The properties that are needed to run a model but cannot be derived from the names and dimensions of its tensors.
/// </summary>
internal sealed record ModelArchitecture
{
    private static readonly string[] Kinds = ["softmax", "logistic", "linear", "mlp"];

    /// <summary>
    /// The value of <c>model.kind</c>: softmax, logistic, linear or mlp. Files written by other releases may have other kinds.
    /// </summary>
    public required string Kind { get; init; }

    /// <summary>The training loss, which determines whether the outputs are class scores, one binary score, or values.</summary>
    public required Loss Loss { get; init; }

    public Activation Activation { get; init; }

    public Normalisation Normalisation { get; init; }

    /// <summary>The number of groups per hidden layer; 1 unless the model uses <see cref="Normalisation.Group"/>.</summary>
    public int Groups { get; init; } = 1;

    /// <summary>The layers of a convolutional network, excluding the output layer; null for the default layers.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Layers { get; init; }

    public static ModelArchitecture Of(ModelSpec spec) => new()
    {
        Kind = spec.Sizes.Count > 2 ? "mlp" : spec.Loss switch { Loss.CrossEntropy => "softmax", Loss.BinaryCrossEntropy => "logistic", _ => "linear" },
        Loss = spec.Loss,
        Activation = spec.Activation,
        Normalisation = spec.Normalisation,
        Groups = spec.Groups,
    };

    public string ToJson() => JsonSerializer.Serialize(this, ModelArchitectureJson.Default.ModelArchitecture);

    /// <exception cref="MalformedInputException">The JSON is not a valid architecture.</exception>
    public static ModelArchitecture Read(string json, string source)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ModelArchitectureJson.Default.ModelArchitecture) ?? throw new JsonException(
                "the model description must not be null.");
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source, $"the file's model description cannot be read: {error.Message}");
        }
    }

    /// <param name="tensors">The file's tensors, in any order. Extra tensors that a strategy added are ignored.</param>
    /// <exception cref="MalformedInputException">
    /// The tensors are not a stack of dense layers that matches this architecture.
    /// </exception>
    public ModelSpec SpecOf(ModelShape tensors, string source)
    {
        if (!Kinds.Contains(Kind))
        {
            throw new MalformedInputException(source,
                $"the model's kind is {Kind}; this version supports {string.Join(", ", Kinds)}.");
        }

        int[] sizes = SizesOf(tensors, source);
        try
        {
            return ModelSpec.Mlp(sizes, Activation, Loss, normalisation: Normalisation, groups: Groups);
        }
        catch (ArgumentException error)
        {
            throw new MalformedInputException(source, $"the file's tensors do not match its model description: {error.Message}");
        }
    }

    /// <summary>Returns the number of features, followed by the number of outputs of each layer.</summary>
    internal static int[] SizesOf(ModelShape tensors, string source)
    {
        List<int> sizes = [];
        while (tensors.Find($"layers.{Math.Max(0, sizes.Count - 1)}.weight") is { Dimensions: [int outputs, int inputs] } weight)
        {
            if (sizes.Count == 0)
            {
                sizes.Add(inputs);
            }
            else if (sizes[^1] != inputs)
            {
                throw new MalformedInputException(source, $"tensor '{weight.Name}' takes {inputs} inputs; the layer before it has {sizes[^1]} outputs.");
            }

            sizes.Add(outputs);
        }

        return sizes.Count > 0 ? [.. sizes] : throw new MalformedInputException(source,
            "the file has no tensor layers.0.weight[outputs, inputs]; expected a stack of dense layers: layers.0.weight, "
            + "layers.0.bias, layers.1.weight and so on. It has "
            + $"{string.Join(", ", tensors.Tensors.Where(tensor => !tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal)).Take(4).Select(tensor => tensor.Name))}.");
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.KebabCaseLower, RespectNullableAnnotations = true,
    Converters = [typeof(WordsOf<Loss>), typeof(WordsOf<Activation>), typeof(WordsOf<Normalisation>)])]
[JsonSerializable(typeof(ModelArchitecture))]
internal sealed partial class ModelArchitectureJson : JsonSerializerContext
{
    /// <summary>Serialises enum members in the kebab-case spelling of configuration files, such as cross-entropy.</summary>
    internal sealed class WordsOf<TEnum>() : JsonStringEnumConverter<TEnum>(JsonNamingPolicy.KebabCaseLower, allowIntegerValues: false)
        where TEnum : struct, Enum;
}
