namespace FedActors.Learning.Models;

/// <summary>Two LSTM layers that read text character by character and predict the next character.</summary>
/// <remarks>
/// This is the Shakespeare network from B. McMahan et al., "Communication-efficient learning of deep networks from
/// decentralized data", AISTATS 2017.
/// </remarks>
internal sealed class CharacterNetwork : BuiltInNetwork
{
    /// <summary>The embedding size per character, the units per layer, and the number of layers.</summary>
    public const int Embedding = 8, Units = 256, Layers = 2;

    private const int Gates = 4;

    private CharacterNetwork(int characters)
        : base(TensorsOf(characters)) => Characters = characters;

    public int Characters { get; }

    /// <exception cref="ArgumentException">
    /// The examples are not suitable. The message gives the reason, without a final full stop.
    /// </exception>
    public static CharacterNetwork For(int characters) => characters >= 2 ? new CharacterNetwork(characters)
        : throw new ArgumentException(
            "the model predicts the next character and needs two or more classes, one per character, but the examples have no "
            + "classes. Use a text data set, or model.kind = mlp");

    /// <summary>
    /// Returns null if all values are valid character codes; otherwise, an error message without a final full stop.
    /// </summary>
    public string? FlawOf(ReadOnlySpan<float> features)
    {
        foreach (float value in features)
        {
            if (!(value >= 0 && value < Characters && value == MathF.Floor(value)))
            {
                return $"the model reads character codes from 0 to {Characters - 1}, one per class, but the examples contain "
                    + $"the value {value}. Use a text data set, or model.kind = mlp";
            }
        }

        return null;
    }

    /// <summary>PyTorch initialises embeddings with a wider range than other weights.</summary>
    private protected override double BoundOf(TensorShape tensor) =>
        tensor.Name.StartsWith("embedding.", StringComparison.Ordinal) ? Math.Sqrt(3)
        : tensor.Name.StartsWith("lstm.", StringComparison.Ordinal) ? 1 / Math.Sqrt(Units)
        : base.BoundOf(tensor);

    private static IEnumerable<(string, int[])> TensorsOf(int characters)
    {
        yield return ("embedding.weight", [characters, Embedding]);
        for (int layer = 0; layer < Layers; layer++)
        {
            yield return ($"lstm.weight_ih_l{layer}", [Gates * Units, layer == 0 ? Embedding : Units]);
            yield return ($"lstm.weight_hh_l{layer}", [Gates * Units, Units]);
            yield return ($"lstm.bias_ih_l{layer}", [Gates * Units]);
            yield return ($"lstm.bias_hh_l{layer}", [Gates * Units]);
        }

        yield return ("fc.weight", [characters, Units]);
        yield return ("fc.bias", [characters]);
    }
}
