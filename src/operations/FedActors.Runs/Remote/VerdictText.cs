namespace FedActors.Runs.Remote;

/// <summary>Formats the verdict on a successor.</summary>
internal static class VerdictText
{
    public static string Name(VerdictKind kind) => kind switch
    {
        VerdictKind.Accepted => "accepted",
        VerdictKind.Rejected => "rejected",
        _ => "not judged",
    };

    public static string Describe(string run, RunVerdict verdict) => $"Run {run} is {Name(verdict.Kind)}. {verdict.Reason}";

    /// <summary>Returns no lines unless the run is a successor.</summary>
    public static IEnumerable<string> ListLines(RunStatus? run) =>
        run?.Predecessor is { } predecessor ? ListLines(run.RunId, predecessor, run.Verdict) : [];

    /// <param name="verdict">Null if the run has none yet.</param>
    public static IEnumerable<string> ListLines(string run, string predecessor, RunVerdict? verdict)
    {
        if (verdict is null)
        {
            yield return $"Run {run} succeeds run {predecessor}. It has no verdict yet, so it is not accepted.";
            yield break;
        }

        if (verdict.Loss is { } loss)
        {
            var difference = new Interval(loss.New - loss.Earlier, loss.Lower, loss.Upper);
            yield return $"Beside the model of run {predecessor}, on {loss.Rows} test rows that neither has seen";
            yield return $"  {loss.Measure}: new {ScoreIntervals.Text(loss.New)}, earlier {ScoreIntervals.Text(loss.Earlier)}, "
                + $"difference {ScoreIntervals.Text(difference)}";
        }

        yield return Describe(run, verdict);
    }
}
