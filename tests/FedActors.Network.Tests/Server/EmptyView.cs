using FedActors.Core.Findings;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Core.Selection;
using FedActors.Core.Training;
using FedActors.Network.Admin;
using FedActors.Network.Identity;
using FedActors.Network.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Server;

/// <summary>A seed node view with one empty run.</summary>
internal sealed class EmptyView : ISeedView, ITableRegistry
{
    public Task RunsChanged => Task.CompletedTask;

    public Refusal? RefusalOfOutsider(PeerIdentity node) => null;

    public Task<(RunRow? Row, Problem? Problem)> RestartAsync(string run, RestartOrder order, string by) =>
        Task.FromResult<(RunRow?, Problem?)>((null, null));

    public List<(string Run, RunWish Wish, string By)> Wishes { get; } = [];

    public List<(string Run, ClientId Client, CentreReport Report)> Reports { get; } = [];

    public bool IsBroken { get; set; }

    /// <summary>Called when the runs are read from the store.</summary>
    public Action? Asked { get; init; }

    public bool HasEnded { get; set; }

    public IReadOnlyList<string> Alarms { get; set; } = [];

    public string? Flaw { get; set; }

    /// <summary>Whether the model was evaluated by the sites instead of the seed node.</summary>
    public bool IsMedian { get; set; }

    public RunStatus? Run { get; set; }

    public string? CertificateFlaw() => Flaw;

    public SeedStatus Status() => new(
        "seed-1", "fedactors 0.1.0", DateTimeOffset.UnixEpoch, "leading", 3, "seed-1", "https://seed-1", 0, 0,
        new StoreStatus("sqlite", !IsBroken, IsBroken ? "unreachable" : null, null), Run, Alarms);

    public RunStatus? Status(string run, out Problem? problem)
    {
        problem = null;
        return Run?.RunId == run ? Run : null;
    }

    public IReadOnlyList<MemberRow> Members(string? run = null) => IsBroken ? throw new IOException("the store is away") : [new(0, "hospital-a", 2, "idle", 10, null, null, null, null)];

    public IReadOnlyList<RunRow>? Runs(Core.Lifecycle.RunFilter filter)
    {
        Asked?.Invoke();
        return [new("run-1", RunWish.Run, 4, DateTimeOffset.UnixEpoch, "c", "m")];
    }

    public ISeedView For(PeerIdentity caller) => this;

    public Subject SubjectOf(string run, PeerIdentity caller) => new();

    public AuditPage Audit(int after) => new([], after);

    public Task<(RunRow? Row, Problem? Problem)> DeleteAsync(string run, string by) =>
        Task.FromResult<(RunRow?, Problem?)>((null, null));

    public IReadOnlyList<RoundRow>? Rounds(string run, int from, int countMax) => run == "run-1" ? [] : null;

    public ModelPlace? Model(string run, int? round, ClientId? site, out Problem? problem)
    {
        problem = round == 2 ? new Problem(410, Reasons.ModelNotKept, "kept are those of rounds 0, 3 and 4.", Retryable: false) : null;
        return run == "run-1" && round is null or <= 4 ? new ModelPlace(run, round ?? 4, "d", "/v1/blobs/d", "auc", 0.75, 4, IsMedian) { Whole = "w" } : null;
    }

    public CentresSummary? Centres(string run) => run == "run-1" ? CentresSummary.Of(1, new ParticipationBook()) : null;

    public bool Report(string run, ClientId client, CentreReport report, out Problem? problem)
    {
        problem = null;
        Reports.Add((run, client, report));
        return run == "run-1";
    }

    public RunRow? Start(string settings, string by, out Problem? problem, bool isConcurrent = false)
    {
        problem = settings.Length == 0 ? new Problem(422, Reasons.BadSettings, "it has no name.", Retryable: false) : null;
        return problem is null ? new RunRow(settings, RunWish.Run, 0, DateTimeOffset.UnixEpoch, "c", "m") { IsConcurrent = isConcurrent } : null;
    }

    public Problem? Keep(Sha256Digest digest, Stream file, string by) => null;

    public Problem? KeepCode(Sha256Digest digest, Stream file, string by) => null;

    public Task<(bool Exists, Problem? Problem)> SetWishAsync(string run, RunWish wish, string by)
    {
        Problem? problem = HasEnded ? new Problem(409, Reasons.RunEnded, "the run was stopped.", Retryable: false) : null;
        Wishes.Add((run, wish, by));
        return Task.FromResult((run == "run-1", problem));
    }

    public Core.Payloads.InstructionRequest? Instruct(
        string run, Core.Payloads.RoundInstruction? instruction, out Problem? problem)
    {
        problem = null;
        return null;
    }

    public Steering? Steer(string run, Steering change, string by, out Problem? problem)
    {
        problem = null;
        return null;
    }

    public RunOrder? Scenario(string run, out Problem? problem)
    {
        problem = null;
        return null;
    }

    public Task<(bool Exists, Problem? Problem)> ResumeAsync(string run, Steering change, string by) =>
        SetWishAsync(run, RunWish.Run, by);

    public Task<(byte[]? Answer, Problem? Problem)> AnswerAsync(PeerIdentity node, byte[]? said, int after, CancellationToken cancellation) =>
        Task.FromResult<(byte[]?, Problem?)>(("{}"u8.ToArray(), null));
}
