using System.Text.RegularExpressions;

namespace FedActors.Seed.State;

/// <summary>
/// Adapts advice to a concurrent run. The suggested commands need <c>--run</c>, or they would act on the queue's current run.
/// </summary>
internal static partial class ConcurrentAdvice
{
    /// <param name="advice">The advice as written for a queued run.</param>
    /// <param name="end">How the run ended, or null if it is still active.</param>
    public static string For(string run, string advice, RunEnd? end) => end is { Reason: RunEndReason.Failed }
        ? $"fix the cause of the failure; `fedactors resume --run {Quoted(run)}` then continues with round "
            + $"{end.CommittedRounds + 1}"
        : CommandOfRun().Replace(advice, command => $"{command.Value} --run {Quoted(run)}");

    private static string Quoted(string run) =>
        run.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or '.') ? run : $"\"{run}\"";

    [GeneratedRegex("`fedactors (resume|stop|members|results|model export)(?! --run)")]
    private static partial Regex CommandOfRun();
}
