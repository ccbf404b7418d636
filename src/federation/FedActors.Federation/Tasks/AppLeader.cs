using System.Text.Json.Nodes;

namespace FedActors.Federation.Tasks;

/// <summary>A run whose rounds wait for instructions.</summary>
internal interface ILedRun
{
    /// <summary>Waits until the run asks for the instruction of a later round than this one, or ends.</summary>
    /// <param name="instruction">What to give the run first; null for nothing.</param>
    /// <returns>Null if the run has ended.</returns>
    InstructionRequest? AwaitRequest(int after, RoundInstruction? instruction);

    /// <summary>Returns null if the round is not committed.</summary>
    LedRound? FindRound(int round);

    /// <summary>Returns the file of a round's model; null if the store no longer has it. Round 0 has the initial one.</summary>
    string? FindModel(int round);
}

/// <summary>A committed round, as the app's server learns of it.</summary>
/// <param name="Model">The file of the round's model; null if the store no longer has it.</param>
/// <param name="Metrics">The pooled metrics of the round's training and evaluation, by label.</param>
/// <param name="ScoresOwnModel">Whether the evaluation is of the round's model, and not of the one that it began with.</param>
internal sealed record LedRound(string? Model, int Sites, IEnumerable<KeyValuePair<string, double>> Metrics, bool ScoresOwnModel);

/// <summary>Lets a Flower app's server decide each round of a run, and its end (decision 116).</summary>
internal static class AppLeader
{
    /// <summary>
    /// Returns when the run has ended. If the run has rounds already, the server first hears their results, which restores its
    /// state. A failure of the server fails the run.
    /// </summary>
    public static void Lead(Func<ServerApp> start, ILedRun run)
    {
        InstructionRequest? request = run.AwaitRequest(after: 0, instruction: null);
        string? failure = null;
        try
        {
            ServerApp app = start();
            LedRound? last = new(run.FindModel(0), Sites: 0, Metrics: [], ScoresOwnModel: false);
            for (int round = 1; app.Continue(round, last, request?.Sites ?? []) is { } instruction; round++)
            {
                request = request?.Round == round ? run.AwaitRequest(round, instruction) : request;
                if ((last = run.FindRound(round)) is null)
                {
                    return;
                }
            }
        }
        catch (MalformedInputException error)
        {
            failure = error.Message;
        }

        if (request is not null)
        {
            run.AwaitRequest(int.MaxValue, RoundInstruction.End(request.Round, failure));
        }
    }

    /// <summary>Returns the metrics of training and of evaluation, with the client's own names where labels show them.</summary>
    public static JsonObject SplitMetrics(IEnumerable<KeyValuePair<string, double>> labelled)
    {
        JsonObject train = [], test = [];
        foreach ((string label, double value) in labelled.Where(metric => double.IsFinite(metric.Value)))
        {
            string name = Array.Find(["loss", "accuracy"], each => NamedMetric.LabelOf(each) == label) ?? label;
            (IsOfTraining(label) ? train : test).TryAdd(name, value);
        }

        return new JsonObject { ["train"] = train, ["test"] = test };
    }

    public static bool IsOfTraining(string label) => label.StartsWith("train_", StringComparison.Ordinal);
}
