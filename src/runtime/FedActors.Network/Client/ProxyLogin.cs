using System.Net;

namespace FedActors.Network.Client;

/// <summary>
/// Offers a proxy's credentials to one authentication scheme after another. .NET tries only the strongest scheme that the proxy
/// names, which is often Kerberos on a machine without a ticket.
/// </summary>
internal sealed class ProxyLogin(ICredentials? credentials) : ICredentials
{
    private const string WeakestScheme = "Basic";

    private readonly HashSet<string> _failed = new(StringComparer.OrdinalIgnoreCase);
    private string? _tried;

    public NetworkCredential? GetCredential(Uri uri, string authType)
    {
        if (credentials is null || _failed.Contains(authType))
        {
            return null;
        }

        _tried = authType;
        return credentials.GetCredential(uri, authType);
    }

    /// <summary>Gives up the scheme that was tried last. Returns whether a weaker one may be left.</summary>
    public bool TryNextScheme() =>
        _tried is { } scheme && _failed.Add(scheme) && !scheme.Equals(WeakestScheme, StringComparison.OrdinalIgnoreCase);
}
