using FedActors.Network.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace FedActors.Hosting;

/// <summary>How the member stands: the health check <c>fedactors</c>. Safe for many threads.</summary>
internal sealed class MemberStanding : IHealthCheck
{
    private volatile Work _work = new("it has not been in a round yet");
    private volatile string? _seedTrouble = "it neither leads nor follows yet", _end;

    /// <summary>Where a seed is dialled; null before it serves, and for a node.</summary>
    public string? Address { get; private set; }

    /// <summary>A node's; null for a seed, which says in its log whether it has a store and a leader.</summary>
    public SeedContact? Contact { get; set; }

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

    /// <summary>Takes what the member says; one call at a time matters.</summary>
    public void Hear(string happened, string text, IReadOnlyList<KeyValuePair<string, object?>> fields)
    {
        switch (happened)
        {
            case "serving": Address = ValueOf(fields, "address") as string; break;
            case "leads" or "follows" or "store-back": (_work, _seedTrouble) = (new Work(text), null); break;
            case "store-lost" or "stepped-down" or "leader-lost": _seedTrouble = text; break;
            case "connected" or "columns": _work = new Work(text); break;
            case "training" or "trained" or "task" or "round": _work = new Work(text, IsTraining: true, ValueOf(fields, "round") as int? ?? _work.Round); break;
            case "run-ended": _work = new Work(text, Round: _work.Round); break;
        }
    }

    public void End(string reason) => _end = reason;

    private static object? ValueOf(IReadOnlyList<KeyValuePair<string, object?>> fields, string name) => fields.FirstOrDefault(field => field.Key == name).Value;

    private sealed record Work(string Sentence, bool IsTraining = false, int? Round = null);
}
