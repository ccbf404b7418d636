using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// The seed node's version check. A node with another protocol version learns of no run, gets no session and does not join the
/// cluster, so runs find it absent and no other code meets it.
/// </summary>
internal sealed class ProtocolGate(SitePresence presence, RefusalLog refusals)
{
    /// <summary>The metadata of a route on which a node must state its version.</summary>
    public static object Required { get; } = new();

    /// <summary>Returns the refusal for a node that speaks another version, or null.</summary>
    public Refusal? Check(Peer node, int version)
    {
        presence.NoteRelease(node, isOutdated: version < ProtocolVersion.Current);
        Refusal? refusal = ProtocolVersion.Compare(version, ProtocolVersion.Current);
        if (refusal is null)
        {
            refusals.ForgetVersion(node.Client);
        }

        return refusal;
    }

    /// <summary>
    /// The middleware. It also states this seed node's version, so that a node can tell an answer or a missing route from those
    /// of an earlier release.
    /// </summary>
    public Task Guard(HttpContext context, RequestDelegate next)
    {
        Endpoint? route = context.GetEndpoint();
        bool isGuarded = route?.Metadata.Contains(Required) == true;
        if (isGuarded || route is null)
        {
            context.Response.Headers[WirePaths.ProtocolHeader] = $"{ProtocolVersion.Current}";
        }

        if (!isGuarded || context.Features.Get<Peer>() is not { Identity.Role: PeerRole.Node } node)
        {
            return next(context);
        }

        int version = ProtocolVersion.Parse(context.Request.Query[WirePaths.ProtocolQuery]);
        return Check(node, version) is { } refusal ? context.Refuse(Problem.From(refusal)) : next(context);
    }
}
