using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace FedActors.Network.Server;

/// <summary>The routes of a <see cref="TrustRelay"/>. Two of them serve callers who have no valid certificate.</summary>
internal sealed class RelayEndpoint(TrustRelay relay, TimeProvider time)
{
    private const int RequestsPerSecond = 2, Burst = 20;

    private static readonly TimeSpan StoreWaitMax = TimeSpan.FromSeconds(5);

    // Addresses share a fixed number of buckets, which bounds both the memory and the total rate.
    private readonly TokenBucket[] _anonymous =
        [.. Enumerable.Range(0, 128).Select(_ => new TokenBucket(RequestsPerSecond, Burst, time))];

    private readonly SemaphoreSlim _store = new(2);

    public void Map(IEndpointRouteBuilder app)
    {
        RelayJson json = RelayJson.Default;
        app.MapGet(RelayPaths.Trust, Route(0, json.TrustUpdate, (request, _) =>
            relay.UpdateFor(request.Query["key"] is [{ } key] ? Digest(key) : null))).AllowAnonymous()
            .WithMetadata(new RouteShape(json.TrustUpdate, null, "key"));
        app.MapPost(RelayPaths.Join, Route(RelayPaths.JoinBytesMax, json.InvitationState, (_, body) =>
        {
            JoinRequest request = Parse(body, json.JoinRequest);
            return relay.Join(request with { Invitation = Digest(request.Invitation) });
        })).AllowAnonymous().WithMetadata(new RouteShape(json.InvitationState, json.JoinRequest));
        app.MapPost(RelayPaths.Publication, Route(RelayPaths.PublicationBytesMax, json.TrustUpdate, (_, body) =>
            relay.Publish(Parse(body, json.Publication)))).RequireAuthorization(Access.Operators)
            .WithMetadata(new RouteShape(json.TrustUpdate, json.Publication));
        app.MapPost($"{RelayPaths.Invitations}/{{id}}",
            Route(8 * RelayPaths.JoinBytesMax, json.InvitationState, (request, body) =>
            relay.Invite(Digest($"{request.RouteValues["id"]}"), Parse(body, json.InvitationState))))
            .RequireAuthorization(Access.Operators).WithMetadata(new RouteShape(json.InvitationState, json.InvitationState));
        app.MapPost(RelayPaths.Revocations, Route(RelayPaths.RevocationsBytesMax, json.TrustUpdate, (_, body) =>
            relay.Accept(Parse(body, json.RevocationOffer))))
            .RequireAuthorization(Access.Everyone).WithMetadata(new RouteShape(json.TrustUpdate, json.RevocationOffer));
    }

    /// <summary>Returns a key's published renewal without verifying it; null if there is none or the store fails.</summary>
    public async Task<X509Certificate2?> RenewalOfAsync(string key)
    {
        if (!await _store.WaitAsync(StoreWaitMax))
        {
            return null;
        }

        try
        {
            return await Task.Run(() => relay.UpdateFor(key).Certificate) is { } pem ? Renewal.Open(pem) : null;
        }
        catch (WireException)
        {
            return null;
        }
        finally
        {
            _store.Release();
        }
    }

    /// <summary>Returns why an invitation cannot be used, or null if it is open. It changes nothing.</summary>
    public async Task<Problem?> ValidateInvitationAsync(HttpContext context, string id)
    {
        Problem? exceeded = Limit(context);
        if (exceeded is not null || !await _store.WaitAsync(StoreWaitMax, context.RequestAborted))
        {
            return exceeded ?? StoreQuestions.Unavailable("The seed node's store is busy or unreachable.");
        }

        try
        {
            await Task.Run(() => relay.RequireOpen(Digest(id)));
            return null;
        }
        catch (WireException error)
        {
            return Problem.From(new Refusal(error.Reason, error.Detail, Retryable: error.Reason == Reasons.StoreUnavailable));
        }
        finally
        {
            _store.Release();
        }
    }

    private Problem? Limit(HttpContext context)
    {
        // A tunnel has no address, so tunnels spread over the second half, where they cannot starve direct callers.
        int half = _anonymous.Length / 2;
        long bucket = context.Connection.RemoteIpAddress is { } address ? (uint)HashCode.Combine(address) % half
            : half + ((uint)HashCode.Combine(context.Connection.Id) % half);
        return context.Features.Get<Peer>() is null && _anonymous[bucket].Take(1) is { Ticks: > 0 } wait
            ? IdentityQuota.Exceeded($"This address sent more than {RequestsPerSecond} requests per second", wait) : null;
    }

    private RequestDelegate Route<T>(int bytesMax, JsonTypeInfo<T> type, Func<HttpRequest, byte[], T> answer) =>
        ProblemAnswers.Handler(async context =>
        {
            if (Limit(context) is { } exceeded)
            {
                return exceeded;
            }

            context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = bytesMax;
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body, context.RequestAborted);
            if (!await _store.WaitAsync(StoreWaitMax, context.RequestAborted))
            {
                return StoreQuestions.Unavailable("The seed node's store is busy or unreachable.");
            }

            T result;
            try
            {
                result = await Task.Run(() => answer(context.Request, body.ToArray()));
            }
            catch (WireException error)
            {
                return Problem.From(new Refusal(error.Reason, error.Detail, Retryable: error.Reason == Reasons.StoreUnavailable));
            }
            catch (Exception error) when (error is JsonException or MalformedInputException)
            {
                return new Problem(400, Reasons.Malformed, ShownText.OneLine(error.Message, 400, '?'), Retryable: false);
            }
            finally
            {
                _store.Release();
            }

            await context.Response.WriteAsJsonAsync(result, type, cancellationToken: context.RequestAborted);
            return null;
        });

    private static T Parse<T>(byte[] body, JsonTypeInfo<T> type) =>
        JsonSerializer.Deserialize(body, type) ?? throw new JsonException("The body is null.");

    private static string Digest(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower) ? text
        : throw new WireException(Reasons.Malformed, "Expected an identifier of 64 lower-case hexadecimal digits.");
}
