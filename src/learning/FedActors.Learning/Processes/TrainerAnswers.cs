using System.Text.Json.Serialization.Metadata;
using static FedActors.Learning.Processes.TrainerMessage;

namespace FedActors.Learning.Processes;

/// <summary>Parses a trainer's messages, and removes the claims that a node does not accept from a run's code.</summary>
internal static class TrainerAnswers
{
    private const int TextMax = 2000;

    /// <exception cref="JsonException">The message is malformed.</exception>
    public static T Parse<T>(byte[] text, JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(text, type) is { } message && IsValid(message) ? message
            : throw new JsonException($"it sent an invalid {typeof(T).Name} message");

    public static Ready Distrust(Ready ready, Start start) => ready with
    {
        Software = Printable(ready.Software ?? ""),
        ExamplePrivacyFlaw = "the run brought its own code, so the site cannot verify that it clips and adds noise",
        CountsLater = ready.CountsLater && start.Features == 0,
    };

    /// <param name="rows">The number of rows that the node sent; null if the trainer loads its own.</param>
    public static Trained Distrust(Trained trained, int? rows) => trained with
    {
        Examples = Math.Min(trained.Examples, rows ?? long.MaxValue),
        Problem = trained.Problem is null ? null : Printable(trained.Problem),
    };

    /// <summary>A disclosure threshold depends on the number of examples, so a trainer must not be able to raise it.</summary>
    public static Evaluated Distrust(Evaluated found, int? rows) => found with
    {
        Examples = Math.Min(found.Examples, rows ?? long.MaxValue),
        Loss = found.Loss is { } loss && double.IsFinite(loss) ? loss : null,
        Accuracy = found.Accuracy is >= 0 and <= 1 ? found.Accuracy : null,
        Problem = found.Problem is null ? null : Printable(found.Problem),
    };

    public static string Printable(string text) => string.Concat(text.Take(TextMax).Select(c => char.IsControl(c) ? ' ' : c));

    private static bool IsValid(object message) => message switch
    {
        Ready ready => ready.Parameters.Concat(ready.Others ?? []).Concat(ready.Empty ?? []).All(IsTensor),
        Taken taken => IsDigest(taken.FrozenDigest) && IsDigest(taken.KeptDigest),
        Trained trained => trained.Steps >= 0,
        Evaluated found => found.Examples >= 0,
        Failed failed => failed.Reason is not null,
        _ => true,
    };

    private static bool IsTensor(Tensor? tensor) => tensor is { Shape: not null }
        && tensor.Names.All(name => name is { Length: <= TextMax } && !name.Any(char.IsControl))
        && tensor.Shape.All(size => size >= 0) && tensor.Shape.Aggregate(1.0, (count, size) => count * size) < 1L << 40;

    private static bool IsDigest(string? text) => text is null || (text.Length == 64 && text.All(char.IsAsciiHexDigit));
}
