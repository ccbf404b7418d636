using System.Text.RegularExpressions;

namespace FedActors.Runs.Remote;

/// <summary>
/// Why a seed node of an earlier release has refused a run's settings. Released nodes say that only in a sentence, which this
/// file translates. No other file may read the sentence.
/// </summary>
internal abstract partial record EarlierSeedRefusal
{
    /// <summary>Returns null if the seed node has refused for another reason.</summary>
    /// <param name="run">The run that was submitted.</param>
    public static EarlierSeedRefusal? Translate(Problem problem, RunOptions run)
    {
        if (run.SetupWaitMax is not null && WaitSentence().IsMatch(problem.Detail))
        {
            return new AutomaticWait();
        }

        Match unknown = UnknownSettingSentence().Match(problem.Detail);
        if (unknown.Success)
        {
            return new UnknownSetting(unknown.Groups["path"].Value);
        }

        return SplitSentence().IsMatch(problem.Detail) ? new SharedSplit() : null;
    }

    [GeneratedRegex(@"(?<path>[a-z0-9.-]+): found an unknown setting")]
    private static partial Regex UnknownSettingSentence();

    [GeneratedRegex(@"run\.wait-max: ")]
    private static partial Regex WaitSentence();

    [GeneratedRegex(@"data\.split: ")]
    private static partial Regex SplitSentence();

    /// <summary>The seed node does not know <c>data.split = shared</c>.</summary>
    public sealed record SharedSplit : EarlierSeedRefusal;

    /// <summary>The seed node does not know <c>run.wait-max = auto</c>.</summary>
    public sealed record AutomaticWait : EarlierSeedRefusal;

    public sealed record UnknownSetting(string Path) : EarlierSeedRefusal;
}
