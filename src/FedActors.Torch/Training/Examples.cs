using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>One set of examples, from which batches are copied.</summary>
/// <param name="About">The set's identifying number and its dimensions.</param>
/// <param name="Features">The features, float32[rows x features].</param>
/// <param name="Answers">One class per row, or the target values.</param>
internal sealed record Examples(TrainerMessage.Examples About, float[] Features, float[] Answers)
{
    /// <summary>
    /// The number of rows that pass through a network at once. Larger batches are split into chunks whose gradients are
    /// accumulated, which limits memory use.
    /// </summary>
    public const int PartRows = 256;

    /// <summary>Whether the examples have classes instead of regression targets.</summary>
    public bool HasClasses => About.Classes > 0;

    /// <summary>Copies rows into tensors.</summary>
    /// <returns>
    /// The features as float32[rows, features], and either the classes as int64[rows] or the targets as float32[rows, targets].
    /// </returns>
    public (Tensor Features, Tensor Answers) Load(ReadOnlySpan<int> rows)
    {
        int width = About.Features, targets = HasClasses ? 1 : About.Targets;
        Tensor features = empty([rows.Length, width], float32);
        Tensor answers = HasClasses ? empty([rows.Length], int64) : empty([rows.Length, targets], float32);
        Span<float> into = NetworkTensors.ValuesOf(features);
        for (int i = 0; i < rows.Length; i++)
        {
            Features.AsSpan(rows[i] * width, width).CopyTo(into[(i * width)..]);
            ReadOnlySpan<float> answer = Answers.AsSpan(rows[i] * targets, targets);
            if (HasClasses)
            {
                MemoryMarshal.Cast<byte, long>(answers.bytes)[i] = (long)answer[0];
            }
            else
            {
                answer.CopyTo(NetworkTensors.ValuesOf(answers)[(i * targets)..]);
            }
        }

        return (features, answers);
    }

    public Tensor LossesOf(Tensor made, Tensor answers) =>
        HasClasses ? nn.functional.cross_entropy(made, answers, reduction: nn.Reduction.None) : nn.functional.mse_loss(made, answers, nn.Reduction.None).mean([1]);

    /// <summary>Multiplies each loss by its class weight. Null weights leave the losses unchanged.</summary>
    public static Tensor Weighted(Tensor losses, Tensor answers, IReadOnlyList<float>? weights) => weights is null ? losses : losses * tensor([.. weights]).index_select(0, answers);

    /// <summary>Runs the network, and rejects outputs whose shape does not fit the examples.</summary>
    public Tensor Ask(Network network, Tensor features)
    {
        Tensor made = network.Answer(features);
        int width = HasClasses ? About.Classes : About.Targets;
        return made.dim() == 2 && made.shape[0] == features.shape[0] && made.shape[1] == width ? made
            : throw new ShareableException(
                $"the network returns a tensor of shape [{string.Join(", ", made.shape)}] for {features.shape[0]} examples; "
                + $"expected one row per example, with {width} {(HasClasses ? "classes" : "values")}");
    }
}
