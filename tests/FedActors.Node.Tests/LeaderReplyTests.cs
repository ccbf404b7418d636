using System.Text.Json;
using FedActors.Daemon.Nodes;
using FedActors.Network.Wire;
using FedActors.Node.Sessions;

namespace FedActors.Node.Tests;

/// <summary>Tests how a node understands the leader's refusals and briefs.</summary>
public sealed class LeaderReplyTests
{
    [Theory]
    [InlineData(Reasons.RunEnded, false, "heart", "RunEnded")]
    [InlineData(Reasons.RunEnded, false, null, "RunEnded")]
    [InlineData(Reasons.RunEnded, true, "heart", "RunEnded")]
    [InlineData(Reasons.UnknownRun, true, "heart", "RunEnded")]
    [InlineData(Reasons.UnknownRun, true, null, "LastRunEnded")]
    [InlineData(Reasons.ScoresFirst, false, "heart", "ScoresDue")]
    [InlineData(Reasons.ScoresFirst, false, null, "None")]
    [InlineData(Reasons.ColumnsFirst, false, "heart", "StepForgotten")]
    [InlineData(Reasons.ColumnsFirst, false, null, "None")]
    [InlineData(Reasons.BadTensors, false, "heart", "OtherModel")]
    [InlineData(Reasons.BadTensors, true, "heart", "WrongModel")]
    [InlineData(Reasons.NoLeader, false, "heart", "None")]
    [InlineData(Reasons.CertificateRevoked, true, "heart", "NodeRefused")]
    public void A_refusal_ends_only_what_it_concerns(string reason, bool isFinal, string? step, string expected) =>
        Assert.Equal(expected, $"{RefusalEffects.Classify(new Refusal(reason, "", !isFinal), isFinal, Plan(step))}");

    [Fact]
    public void A_scripts_standing_session_ends_so_that_it_can_add_its_scores() => Assert.Equal(
        RefusalEffect.ScoresDue,
        RefusalEffects.Classify(new Refusal(Reasons.ScoresFirst, "", true), false, Plan(null) with { EndsForScores = true }));

    [Fact]
    public void A_stage_of_a_later_release_is_read_and_causes_no_review()
    {
        const string Later = """{ "run": "heart", "stage": "distil", "version": 4 }""";

        RunBrief brief = JsonSerializer.Deserialize(Later, AgreementJson.Default.RunBrief)!;

        Assert.False(Enum.IsDefined(brief.Stage));
        Assert.True(new BriefAnnouncement(brief) is { Kind: AnnouncementKind.Epilogue, Version: 4, Ending: null });
    }

    private static SessionPlan Plan(string? step) => new(step, NodeSettings.Defaults, new SessionWork.Training(null!));
}
