using System.Security.Claims;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Authenticates each request by its connection's certificate and enforces per-identity quotas. ASP.NET Core's certificate
/// handler is not used: it supports neither the kit's revocation lists nor our refusal reasons, and it allocates several
/// kilobytes per request.
/// </summary>
internal sealed class CertificateAccess(TrustAnchors anchors, ServerLimits limits, TimeProvider time, Func<int>? offered = null)
    : IAuthorizationMiddlewareResultHandler
{
    // Only holders of a trusted certificate are added, which bounds the size of this dictionary.
    private readonly ConcurrentDictionary<(PeerRole, string), (ClaimsPrincipal, IdentityQuota, PeerLink)> _known = new();

    /// <summary>It is retryable, so that nodes of every release outlast a mistake at an ingress.</summary>
    public static Problem NoCertificate { get; } = new(403, Reasons.WrongRole, "The connection presented no certificate. If the "
        + "caller has a kit, a proxy or ingress ends TLS on the way: pass TCP through, or use a wss:// address.",
            Retryable: true);

    /// <summary>Checks the run that a request names. Null if the server has no routes for runs.</summary>
    public AdminEndpoint? Admin { get; init; }

    /// <summary>Null to refuse an expired certificate on every route.</summary>
    public MonitoringAccess? Monitoring { get; init; }

    /// <summary>Is told when each caller's certificate ends; null if nobody watches that.</summary>
    public ExpiryWatch? Expiries { get; init; }

    public Task Identify(HttpContext context, RequestDelegate next)
    {
        if (context.Connection.ClientCertificate is not { } certificate)
        {
            return next(context);
        }

        CertificateVerdict verdict = anchors.Check(certificate, expected: null, time.GetUtcNow());
        return Monitoring is not null && MonitoringAccess.Covers(context.Request, verdict)
            ? IdentifyMonitor(context, next, certificate, verdict)
            : Admit(context, next, certificate, verdict, certificate.NotAfter.ToUniversalTime());
    }

    private async Task IdentifyMonitor(
        HttpContext context, RequestDelegate next, X509Certificate2 certificate, CertificateVerdict verdict)
    {
        DateTimeOffset now = time.GetUtcNow(), end = await Monitoring!.EndAsync(certificate, verdict.Identity!, now);
        bool isRenewed = end > certificate.NotAfter.ToUniversalTime() && now <= end;
        await Admit(context, next, certificate, isRenewed ? verdict with { Reason = CertificateVerdict.Trusted } : verdict, end);
    }

    private Task Admit(
        HttpContext context, RequestDelegate next, X509Certificate2 certificate, CertificateVerdict verdict, DateTimeOffset end)
    {
        if (verdict.Reason is CertificateVerdict.Trusted or Reasons.CertificateExpired)
        {
            Expiries?.Note(verdict.Identity!, end, time.GetUtcNow());
        }

        if (!verdict.IsTrusted)
        {
            context.Features.Set(verdict);
            return next(context);
        }

        PeerIdentity identity = verdict.Identity!;
        (context.User, IdentityQuota quota, PeerLink link) = _known.GetOrAdd((identity.Role, identity.Name), Introduce);
        context.Features.Set(new Peer(identity, certificate, quota) { Link = link });
        context.Features.Get<TunnelAllowance>()?.Lift();
        if (context.Request.Headers.ContainsKey(WirePaths.SessionSilent))
        {
            link.ProbedAt = time.GetTimestamp();
        }

        TimeSpan wait = quota.Requests.Take(1);
        return wait == TimeSpan.Zero ? next(context)
            : context.Refuse(IdentityQuota.Exceeded($"{identity.Name} sent more than {limits.RequestsPerSecond:0.#} requests "
                + "per second", wait));
    }

    /// <summary>Serves requests that satisfy the route's policy, and refuses the others with the reason.</summary>
    public Task HandleAsync(RequestDelegate next, HttpContext context, AuthorizationPolicy policy, PolicyAuthorizationResult authorizeResult)
    {
        if (authorizeResult.Succeeded)
        {
            return Answer(next, context, Access.OperationOf(policy));
        }

        if (context.Features.Get<Peer>() is { Identity: var who })
        {
            IEnumerable<PeerRole> allowed = Permissions.RolesFor(Access.OperationOf(policy));
            return context.Refuse(new Problem(403, Reasons.WrongRole, $"{context.Request.Path} is restricted to "
                + $"{string.Join(" and ", allowed)}; {who.Name} has the role {who.Role}.", Retryable: false));
        }

        return context.Features.Get<CertificateVerdict>() is { } verdict
            ? context.Refuse(new Problem(403, verdict.Reason, verdict.Sentence, Retryable: false), verdict.Reason == CertificateVerdict.Untrusted ? null : verdict.Identity)
            : context.Refuse(NoCertificate);
    }

    /// <summary>Limits each identity's concurrent requests, so that one misbehaving node cannot starve the others.</summary>
    private async Task Answer(RequestDelegate next, HttpContext context, Operation operation)
    {
        Peer peer = Peer.Of(context);
        bool isHeld = context.GetEndpoint()?.Metadata.GetMetadata<DisableRequestTimeoutAttribute>() is not null;
        Places own = peer.Quota.PlacesFor(context.Request);
        Places.Pool places = isHeld ? own.Sessions : own.Requests;
        if (!places.TryTake())
        {
            await context.Refuse(IdentityQuota.Exceeded(
                $"{places.Size} {(isHeld ? "sessions" : "requests")} from {peer.Identity.Name} are already in "
                + "progress", TimeSpan.FromMilliseconds(isHeld ? 1000 : 200)));
            return;
        }

        try
        {
            // This part of the policy reads the store, so it counts against the quota.
            Problem? refusal = Admin is null ? null : await Admin.RefusalOfRun(context, operation);
            await (refusal is null ? next(context) : context.Refuse(refusal));
        }
        finally
        {
            places.Return();
        }
    }

    private (ClaimsPrincipal, IdentityQuota, PeerLink) Introduce((PeerRole Role, string Name) who) => (
        new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, who.Name), new Claim(ClaimTypes.Role, $"{who.Role}")], "certificate")),
        new IdentityQuota(limits, time, offered), new PeerLink());
}

/// <summary>The authorisation policies. Each names the operation that <see cref="Permissions"/> must allow.</summary>
internal static class Access
{
    /// <summary>Allows any holder of a federation certificate.</summary>
    public static readonly AuthorizationPolicy Everyone = To(Operation.Connect);

    public static readonly AuthorizationPolicy Nodes = To(Operation.TakePart);

    public static readonly AuthorizationPolicy Seeds = To(Operation.StandBy);

    /// <summary>Allows the roles that can be cluster members.</summary>
    public static readonly AuthorizationPolicy Members = To(Operation.JoinCluster);

    public static readonly AuthorizationPolicy Operators = To(Operation.Administer);

    public static AuthorizationPolicy To(Operation operation) => new([new Rule(operation)], []);

    public static Operation OperationOf(AuthorizationPolicy policy) => ((Rule)policy.Requirements.Single()).Operation;

    private sealed record Rule(Operation Operation) : IAuthorizationRequirement, IAuthorizationHandler
    {
        public Task HandleAsync(AuthorizationHandlerContext context)
        {
            if (context.Resource is HttpContext request && request.Features.Get<Peer>()?.Identity.May(Operation) == true)
            {
                context.Succeed(this);
            }

            return Task.CompletedTask;
        }
    }
}
