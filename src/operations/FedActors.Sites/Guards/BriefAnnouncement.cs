namespace FedActors.Sites.Guards;

/// <summary>A brief, with what the node's machine needs to know of it.</summary>
internal sealed record BriefAnnouncement : Announcement
{
    public BriefAnnouncement(RunBrief brief)
        : base(brief.Run, $"{brief.Stage}", brief.Version, Classify(brief.Stage))
    {
        Brief = brief;
        IsDescribed = BriefedRun.DescriptionOf(brief) is not null;
        AwaitsAcceptance = brief.Levels is { Count: 0 };
        Ending = brief is { Stage: RunStage.Ended, IsIdle: false } ? brief.Detail ?? "the run has ended" : null;
    }

    public RunBrief Brief { get; }

    /// <summary>Returns the brief of an announcement that this module has made.</summary>
    public static RunBrief Read(Announcement step) => ((BriefAnnouncement)step).Brief;

    /// <returns>Null if no seed node has responded.</returns>
    public static async Task<Announcement?> AwaitAsync(Task<RunBrief?> request) =>
        await request is { } brief ? new BriefAnnouncement(brief) : null;

    private static AnnouncementKind Classify(RunStage stage) => stage switch
    {
        RunStage.Ended => AnnouncementKind.End,
        RunStage.Judge or RunStage.AddScores => AnnouncementKind.Epilogue,

        // No step handles it, and a review could mistake it for another run.
        RunStageConverter.Unknown => AnnouncementKind.Epilogue,
        _ => AnnouncementKind.Step,
    };
}
