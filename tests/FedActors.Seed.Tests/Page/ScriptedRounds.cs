using Contracts;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Reports.Timeline;

namespace FedActors.Seed.Tests.Page;

/// <summary>Creates the events of fictitious rounds, in which each site's slot is its number.</summary>
internal static class ScriptedRounds
{
    public const string HostileName = "<img src=x onerror='document.title=1'>\"&amp;";

    public static Instant At(double seconds) => new((long)Math.Round(seconds * 1e6));

    public static TaskKey Key(int round, int site) => new(new RoundNumber(round), 1, site);

    public static RunEvent Started(int round, int sites, int? wanted = null) => new RunEvent.RoundStarted(new RoundPlan
    {
        Round = new RoundNumber(round), Attempt = 1, Model = Records.Digest("model"), UploadsWanted = wanted ?? sites,
        Slots = [.. Enumerable.Range(0, sites).Select(site => new PlannedSlot(new ClientId(site), default, 1000))],
        UploadsMin = 1, StartedAt = default, Deadline = default, Scale = Core.Vectors.FixedPointScale.For(1, 10, 10),
        Local = new LocalTraining(),
    });

    public static RunEvent.SlotEnded Ended(int round, int site, SlotOutcome outcome = SlotOutcome.Counted) =>
        new(Key(round, site), new ClientId(site), outcome, null);

    public static RunEvent Committed(int round) => new RunEvent.RoundCommitted(Records.Make(round, new Epoch(1), null));

    public static RunEvent Joined(int site) => new RunEvent.MemberJoined(new ClientId(site), default, 1);

    /// <summary>Plays rounds of a second, which the last site always misses. It has <see cref="HostileName"/>.</summary>
    public static TimelineView Play(int sites, int rounds)
    {
        var recorder = new TimelineRecorder();
        for (int round = 1; round <= rounds; round++)
        {
            recorder.Hear(At(round - 1), Started(round, sites));
            for (int site = 0; site < sites - 1; site++)
            {
                recorder.Hear(At(round - 0.5), Ended(round, site));
            }

            recorder.Hear(At(round - 0.1), Ended(round, sites - 1, SlotOutcome.Straggler));
            recorder.Hear(At(round), Committed(round));
        }

        return new TimelineView(recorder.Snapshot(), site => site == sites - 1 ? HostileName : $"clinic-{site}");
    }
}
