using System.Security.Claims;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Tells who makes a request by the certificate of its connection, judged anew each time, and gives each identity its share. ASP.NET Core's own handler for certificates
/// knows neither the kit's revocation lists nor the reasons that refusals name, and the services below any such handler allocate some kilobytes for each request.
/// </summary>
internal sealed class CertificateAccess(TrustAnchors anchors, ServerLimits limits, TimeProvider time) : IAuthorizationMiddlewareResultHandler
{
    // Only who has a certificate of our own authority is in here.
    private readonly ConcurrentDictionary<(PeerRole Role, string Name), (ClaimsPrincipal User, IdentityQuota Quota)> _known = new();

    public Task Identify(HttpContext context, RequestDelegate next)
    {
        if (context.Connection.ClientCertificate is not { } certificate)
        {
            return next(context);
        }

        CertificateVerdict verdict = anchors.Check(certificate, expected: null, time.GetUtcNow());
        if (!verdict.IsTrusted)
        {
            context.Features.Set(verdict);
            return next(context);
        }

        PeerIdentity identity = verdict.Identity!;
        (context.User, IdentityQuota quota) = _known.GetOrAdd((identity.Role, identity.Name), Introduce);
        context.Features.Set(new Peer(identity, certificate, quota));
        TimeSpan wait = quota.Requests.Take(1);
        return wait == TimeSpan.Zero ? next(context)
            : context.Refuse(IdentityQuota.Exceeded($"more than {limits.RequestsPerSecond:0.#} requests a second came from {identity.Name}", wait));
    }

    /// <summary>Answers whoever the route's policy lets through, and tells the others why not.</summary>
    public Task HandleAsync(RequestDelegate next, HttpContext context, AuthorizationPolicy policy, PolicyAuthorizationResult authorizeResult)
    {
        if (authorizeResult.Succeeded)
        {
            return Answer(next, context);
        }

        if (context.Features.Get<Peer>() is { Identity: var who })
        {
            IEnumerable<string> allowed = policy.Requirements.OfType<RolesAuthorizationRequirement>().SelectMany(requirement => requirement.AllowedRoles);
            return context.Refuse(new Problem(403, Reasons.WrongRole, $"{context.Request.Path} is for {string.Join(" and ", allowed)}; {who.Name} is a {who.Role}.", Retryable: false));
        }

        return context.Features.Get<CertificateVerdict>() is { } verdict
            ? context.Refuse(new Problem(403, verdict.Reason, verdict.Sentence, Retryable: false), verdict.Reason == CertificateVerdict.Untrusted ? null : verdict.Identity)
            : context.Refuse(new Problem(403, Reasons.WrongRole, "The connection shows no certificate.", Retryable: false));
    }

    /// <summary>One identity has its share of what can be under way, so that a node whose program loops does not take the others' places.</summary>
    private static async Task Answer(RequestDelegate next, HttpContext context)
    {
        Peer peer = Peer.Of(context);
        bool isHeld = context.GetEndpoint()?.Metadata.GetMetadata<DisableRequestTimeoutAttribute>() is not null;
        Places own = peer.Quota.PlacesFor(context.Request);
        Places.Pool places = isHeld ? own.Sessions : own.Requests;
        if (!places.TryTake())
        {
            await context.Refuse(IdentityQuota.Exceeded(
                $"{places.Size} {(isHeld ? "sessions" : "requests")} of {peer.Identity.Name} are under way already", TimeSpan.FromMilliseconds(isHeld ? 1000 : 200)));
            return;
        }

        try
        {
            await next(context);
        }
        finally
        {
            places.Return();
        }
    }

    private (ClaimsPrincipal User, IdentityQuota Quota) Introduce((PeerRole Role, string Name) who) => (
        new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, who.Name), new Claim(ClaimTypes.Role, $"{who.Role}")], "certificate")),
        new IdentityQuota(limits, time));
}

/// <summary>Who may use an address, by the role in the certificate: each route has one of these beside it.</summary>
internal static class Access
{
    /// <summary>Whoever has a certificate of the federation; so it is also where a route names no policy.</summary>
    public static readonly AuthorizationPolicy Everyone = new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build();

    public static readonly AuthorizationPolicy Nodes = For(PeerRole.Node);

    public static readonly AuthorizationPolicy Seeds = For(PeerRole.Seed);

    /// <summary>Those who can be members of the cluster.</summary>
    public static readonly AuthorizationPolicy Members = For(PeerRole.Seed, PeerRole.Node);

    public static readonly AuthorizationPolicy Operators = For(PeerRole.Operator, PeerRole.Seed);

    private static AuthorizationPolicy For(params PeerRole[] roles) => new AuthorizationPolicyBuilder().RequireRole(roles.Select(role => role.ToString())).Build();
}
