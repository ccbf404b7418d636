using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

/// <summary>Turns failures of connections to a seed node into actionable messages.</summary>
internal static class DialFailure
{
    /// <summary>
    /// A node checks its role at its start, so a refusal of that role means that its certificate did not arrive.
    /// </summary>
    public const string LostCertificate =
        "A proxy or ingress ends TLS on the way. The operator must pass TCP through, or publish "
        + "the seed node at a wss:// address.";

    /// <summary>Whether the exception is a connection or peer failure, as opposed to a bug.</summary>
    public static bool IsExpected(Exception error) =>
        error is HttpRequestException or IOException or SocketException or AuthenticationException or OperationCanceledException
            or System.Net.WebSockets.WebSocketException or ProblemException or Wire.WireException or Core.MalformedInputException
            or ObjectDisposedException;

    /// <summary>Returns a human-readable explanation of a failure, whether in a stage of dialling or afterwards.</summary>
    public static string Explain(Exception error, Uri seed, SeedDialer dialer)
    {
        string at = DialFaults.Place(seed);
        DialFault? fault = Find<DialException>(error)?.Fault;
        string text = error switch
        {
            _ when fault is not null => $"{fault}",
            ProblemException problem => $"{at} returned the error {problem.Problem.Reason}: {problem.Problem.Detail}",
            OperationCanceledException => $"{at} did not answer in time. `fedactors check --connection` tests the path.",
            _ when Reply.IsMalformed(error) => $"{at} sent an invalid response: {error.Message}",
            _ when dialer.Credentials.TlsContext is { } own && WasClosed(error) => $"{Distrusted(seed, own.TargetCertificate)}",
            _ => $"the connection to {at} broke: {error.GetBaseException().Message.TrimEnd('.')}.",
        };
        return fault is not { Stage: <= DialStage.Port } && dialer.Proxy?.GetProxy(seed) is { } proxy
            ? $"{text} The connection uses the proxy {proxy.Text()}." : text;
    }

    public static DialFault Distrusted(Uri seed, X509Certificate2 own) => new(DialStage.Identity,
        $"{DialFaults.Place(seed)} closed the connection without an answer: it does not trust this certificate ({own.Subject}, "
        + $"issued by {own.Issuer}), or it has just stopped",
        "If this persists, ask the operator whether this kit and the seed node's come from the same certificate authority.");

    /// <summary>
    /// In TLS 1.3 the client finishes the handshake before the server checks its certificate, so a refusal appears as a closed
    /// connection.
    /// </summary>
    private static bool WasClosed(Exception error) =>
        Find<HttpIOException>(error) is { HttpRequestError: HttpRequestError.ResponseEnded }
        || error is HttpRequestException { HttpRequestError: HttpRequestError.ResponseEnded };

    public static T? Find<T>(Exception? error)
        where T : Exception
    {
        for (; error is not null; error = error.InnerException)
        {
            if (error is T found)
            {
                return found;
            }
        }

        return null;
    }
}
