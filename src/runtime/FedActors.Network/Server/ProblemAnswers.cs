using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Network.Server;

/// <summary>
/// Writes problem responses (RFC 9457). ASP.NET Core's built-in implementation omits the body if the request accepts only other
/// media types, as a model download does, but already released nodes read the reason from the body.
/// </summary>
internal static class ProblemAnswers
{
    /// <summary>The header that repeats the reason code, for HEAD responses and proxy logs.</summary>
    private const string ReasonHeader = "Fedactors-Reason";

    /// <summary>Wraps a function that either writes the response or returns a problem before writing anything.</summary>
    public static RequestDelegate Handler(Func<HttpContext, Task<Problem?>> answer) => async context =>
    {
        if (await answer(context) is { } problem)
        {
            await context.Refuse(problem);
        }
    };

    /// <summary>Logs a refusal and writes it as the response.</summary>
    /// <param name="who">The sender's claimed identity, if its certificate is invalid.</param>
    public static async Task Refuse(this HttpContext context, Problem problem, PeerIdentity? who = null)
    {
        RefusalLog refusals = context.RequestServices.GetRequiredService<RefusalLog>();
        refusals.Note(who ?? context.Features.Get<Peer>()?.Identity, $"{context.Request.Method} {context.Request.Path}",
            problem.Reason, problem.Detail, problem.IsRoutine);
        if (context.Response.HasStarted)
        {
            // Abort, so that a partial response is not mistaken for a complete one.
            context.Abort();
            return;
        }

        try
        {
            await Write(context, problem);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The client disconnected before the refusal was written.
            context.Abort();
        }
    }

    private static async Task Write(HttpContext context, Problem problem)
    {
        var body = new ArrayBufferWriter<byte>(512);
        problem.Write(body);
        HttpResponse response = context.Response;
        response.StatusCode = problem.Status;
        response.ContentType = WirePaths.ProblemType;
        response.ContentLength = body.WrittenCount;
        response.Headers[ReasonHeader] = problem.Reason;
        response.Headers.CacheControl = "no-store";
        if (problem.RetryAfterMilliseconds is { } wait)
        {
            response.Headers.RetryAfter = Math.Max(1, (wait + 999) / 1000).ToString(CultureInfo.InvariantCulture);
        }

        if (problem.Offset is { } offset)
        {
            response.Headers[WirePaths.UploadOffset] = offset.ToString(CultureInfo.InvariantCulture);
        }

        if (!HttpMethods.IsHead(context.Request.Method))
        {
            await response.Body.WriteAsync(body.WrittenMemory, context.RequestAborted);
        }
    }
}
