using System.Text.Json.Nodes;
using FedActors.Analyses.Privacy;

namespace FedActors.Node.Lanes;

/// <summary>A site's participation in the compute step of a run with <c>person-privacy</c>.</summary>
internal static class PrivateStep
{
    // How long a run waits for budget that another has reserved. If two runs each hold some sites, the one whose name sorts
    // last gives up first, so that the other can proceed.
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(2), LongWait = TimeSpan.FromSeconds(8);

    /// <inheritdoc cref="StudyStep.Run"/>
    public static HostExit? Run(NodeContext node, RunBrief brief, SiteRun part, bool hasServed)
    {
        (RunDescription description, PrivatePart own) = (part.Description!, part.Data!.Private!);
        if ((own.ValidateSites(brief, description) ?? part.ValidatePeers(brief.Sites!)) is { } problem)
        {
            part.Setback = new(DeclineCause.Policy, problem, problem);
            return null;
        }

        // The seed node sends queries only to sites with sessions. So no site pays unless its whole cohort has reserved.
        if (Reserve(node, brief, own) is var (reason, holders))
        {
            part.Setback = new(DeclineCause.Policy, $"policy: budget: {reason}", reason);
            node.Exit.Warn("passed-over", SafeText.Line(
                $"run {part.Run} is declined: {reason}{(holders is [] ? "" : $" ({string.Join(", ", holders)})")}"));
            return null;
        }

        bool isLong = description.Study!.TrainsModel;
        var release = new SumRelease(SumRelease.AnswerKind, "the answer to a query, with noise", description.Protection.IsMasked)
        {
            IsHistogram = isLong,
        };
        void NoteAnswer(IReadOnlyList<NoisyLayout> parts, long[] answer)
        {
            release.Describe(part, parts.Select(each => each.Layout));
            release.Values = parts is [{ Length: 1 } one] ? new JsonObject { ["sum"] = answer[0] * one.Norm / one.Steps } : null;
        }

        (QuerySite? terms, IQueryAnswerer answerer) =
            StudyRelease.JoinPrivately(part, brief, SystemRandomness.Instance, node.Log, NoteAnswer);
        var run = new HostedRun(brief.Run)
        {
            Sum = release, HasServed = hasServed, Queries = (terms!, answerer),
            HasManyRounds = isLong,
        };
        node.Log.Event(own.Table.HasDoubts ? LogLevel.Warning : LogLevel.Information, "computing",
            SafeText.Line($"run {part.Run} has epsilon {description.Study.Privacy!.Epsilon}; {own.Table.Note}"),
            ("run", part.Run));
        DataSetRules rules = part.Rules with { Policy = StudyPolicy.ForQueries(part.Rules.Policy, isPrivate: true) };
        using IDisposable batching = node.Site.Ledgers.Memory(part.Options).SaveInBatches(brief.Run);
        return NodeHost.RunOnce(node with { Options = part.Options with { Rules = rules } }, null, new SingleRunGate(part), run)
            .Exit;
    }

    private static ReservationRefusal? Reserve(NodeContext node, RunBrief brief, PrivatePart own)
    {
        long began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            ReservationRefusal? refusal =
                own.Reserve(brief.Sites!, brief.Colluders, brief.Recipe, brief.HasGroups == true, brief.Core);
            TimeSpan left = (refusal is not { Holders: [_, ..] holders } ? TimeSpan.Zero
                : holders.Any(other => string.CompareOrdinal(other, brief.Run) < 0) ? ShortWait : LongWait)
                - TimeProvider.System.GetElapsedTime(began);
            if (left <= TimeSpan.Zero || Task.WaitAny(node.Stop.Requested, node.Admission.AwaitChangeAsync(left, default)) == 0)
            {
                return refusal;
            }
        }
    }
}
