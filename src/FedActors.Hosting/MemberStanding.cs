using FedActors.Network.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace FedActors.Hosting;

/// <summary>The health check <c>fedactors</c>, which reports the member's state. Thread-safe.</summary>
internal sealed class MemberStanding : IHealthCheck
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Work _work = new("this host has not taken part in a round yet");
    private volatile string? _seedTrouble = "this seed node is neither leader nor standby yet", _end;

    /// <summary>The seed node's address. Null if the member is a node, or if the seed node has not started serving yet.</summary>
    public string? Address { get; private set; }

    /// <summary>A node's connection state. Null for a seed node, whose state is derived from its log events.</summary>
    public SeedContact? Contact { get; set; }

    /// <summary>Completes when the member has ended.</summary>
    public Task Ended => _ended.Task;

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        (Work work, string? end) = (_work, _end);
        string? trouble = end ?? (Contact is { } contact ? contact.Trouble : _seedTrouble);
        var data = new Dictionary<string, object> { ["connected"] = trouble is null, ["training"] = trouble is null && work.IsTraining };
        if (work.Round is { } round)
        {
            data["round"] = round;
        }

        HealthStatus status = end is not null ? context.Registration.FailureStatus : trouble is null ? HealthStatus.Healthy : HealthStatus.Degraded;
        return Task.FromResult(new HealthCheckResult(status, trouble ?? work.Sentence, data: data));
    }

    /// <summary>Updates the state from one of the member's log events. Calls must not overlap.</summary>
    public void Hear(string happened, string text, IReadOnlyList<KeyValuePair<string, object?>> fields)
    {
        switch (happened)
        {
            case "serving": Address = ValueOf(fields, "address") as string; break;
            case "leads" or "follows" or "store-back": (_work, _seedTrouble) = (new Work(text), null); break;
            case "store-lost" or "store-unconfirmed" or "stepped-down" or "leader-lost": _seedTrouble = text; break;
            case "connected" or "columns": _work = new Work(text); break;
            case "training" or "trained" or "task" or "round": _work = new Work(text, IsTraining: true, ValueOf(fields, "round") as int? ?? _work.Round); break;
            case "run-ended": _work = new Work(text, Round: _work.Round); break;
        }
    }

    public void End(string reason)
    {
        _end = reason;
        _ended.TrySetResult();
    }

    private static object? ValueOf(IReadOnlyList<KeyValuePair<string, object?>> fields, string name) => fields.FirstOrDefault(field => field.Key == name).Value;

    private sealed record Work(string Sentence, bool IsTraining = false, int? Round = null);
}
