using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

internal static class SeedNames
{
    public static string Of(X509Certificate2 certificate) =>
        HostsOf(certificate) is [_, ..] names ? string.Join(", ", names) : "no host";

    public static string[] HostsOf(X509Certificate2 certificate) =>
    [
        .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(each => $"{each}"))),
    ];
}
