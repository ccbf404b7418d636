namespace FedActors.Runs.Remote;

/// <summary>A run on a cluster that a Flower app's server leads from this machine.</summary>
/// <param name="download">Returns the file of a round's model.</param>
internal sealed class ClusterLead(ClusterRun run, Func<int, string> download, CancellationToken cancellation) : ILedRun
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(50), PauseMax = TimeSpan.FromSeconds(1);

    /// <remarks>Only the leader's memory holds an instruction, so each poll repeats it.</remarks>
    public InstructionRequest? AwaitRequest(int after, RoundInstruction? instruction)
    {
        for (TimeSpan pause = PauseMin; ; pause = pause < PauseMax ? pause + (PauseMin / 2) : pause)
        {
            InstructionRequest request =
                run.Cluster.AskPatiently(client => client.InstructAsync(run.Name, instruction, cancellation), cancellation);
            if (request.Round > after)
            {
                return request;
            }

            if (run.Cluster.AskPatiently(client => client.StatusOfAsync(run.Name), cancellation).Phase == RunPhase.Ended)
            {
                return null;
            }

            Task.Delay(pause, cancellation).GetAwaiter().GetResult();
        }
    }

    public LedRound? FindRound(int round)
    {
        IReadOnlyList<RoundRow> rows = run.Cluster.AskPatiently(
            client => client.RoundsAsync(run.Name, Math.Max(1, round - 1), cancellation: cancellation), cancellation);
        if (rows.FirstOrDefault(row => row.Round == round) is not { } own)
        {
            return null;
        }

        // The scores that a round has collected are listed with the model that it began with.
        IEnumerable<KeyValuePair<string, double>> metrics =
        [
            .. own.NamedMetrics?.Where(metric => AppLeader.IsOfTraining(metric.Key)) ?? [],
            .. rows.FirstOrDefault(row => row.Round == round - 1)?.NamedMetrics?
                .Where(metric => !AppLeader.IsOfTraining(metric.Key)) ?? [],
        ];
        return new LedRound(FindModel(round), own.Accepted, metrics, ScoresOwnModel: false);
    }

    public string? FindModel(int round)
    {
        try
        {
            return download(round);
        }
        catch (ProblemException error) when (error.Problem.Reason is Reasons.ModelNotKept or Reasons.UnknownBlob)
        {
            return null;
        }
        catch (ProblemException error) when (!error.Problem.Retryable)
        {
            throw new MalformedInputException("the app's server", $"it needs the model of each round. {error.Problem.Detail}");
        }
    }
}
