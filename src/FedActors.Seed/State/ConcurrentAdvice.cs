using System.Text.RegularExpressions;

namespace FedActors.Seed.State;

/// <summary>
/// Advice about a concurrent run. Its commands must name the run: without <c>--run</c> they would act on the queue's run.
/// </summary>
internal static partial class ConcurrentAdvice
{
    /// <param name="advice">The advice for a run of the queue.</param>
    /// <param name="end">How the run has ended; null if it has not.</param>
    public static string For(string run, string advice, RunEnd? end) => end is { Reason: RunEndReason.Failed }
        ? $"fix what made it fail; `fedactors resume --run {Quoted(run)}` then continues with round {end.CommittedRounds + 1}"
        : CommandOfRun().Replace(advice, command => $"{command.Value} --run {Quoted(run)}");

    private static string Quoted(string run) =>
        run.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.') ? run : $"\"{run}\"";

    [GeneratedRegex("`fedactors (resume|stop|members|results|model export)(?! --run)")]
    private static partial Regex CommandOfRun();
}
