using System.Net;
using System.Text.RegularExpressions;

namespace FedActors.Network.Identity;

/// <summary>The rules for issuing a certificate, which take the previously issued certificates into account.</summary>
internal static class IssueRules
{
    // The maximum lifetime is the 398-day limit that browsers enforce. Certificates must have an expiry date even though they
    // can be revoked.
    private static readonly TimeSpan LifetimeMin = TimeSpan.FromMinutes(1), LifetimeMax = TimeSpan.FromDays(398);

    // Certificates are backdated by this much, so that a site with a slow clock can use its kit immediately.
    public static readonly TimeSpan ClockSlack = TimeSpan.FromHours(1);

    /// <summary>
    /// Validates a certificate request for a member that has no valid certificate (none issued yet, revoked or expired), and
    /// returns the new certificate's terms.
    /// </summary>
    /// <exception cref="ArgumentException">
    /// The request is invalid. The message gives the reason and what to do instead.
    /// </exception>
    public static MemberTerms Accept(AuthorityIndex index, IssueOrder order, DateTimeOffset now)
    {
        SiteNames.Require("--name", order.Name, order.Role);
        RequireLifetime(order.Lifetime);
        IReadOnlyList<IssuedCertificate> earlier = index.Of(order.Name);
        if (earlier.FirstOrDefault(certificate => certificate.Role != order.Role) is { } other)
        {
            throw new ArgumentException($"'{order.Name}' is already in use with the role {PeerUrn.Word(other.Role)}; a name can "
                + $"be used for only one role. Choose another name for the {PeerUrn.Word(order.Role)}.");
        }

        if (earlier.LastOrDefault(certificate => certificate.IsInForce(now)) is { } present)
        {
            throw new ArgumentException($"'{order.Name}' already has a certificate that is valid until {present.NotAfter:u}. "
                + "Renew it with `fedactors provision renew`, or revoke it first.");
        }

        return Terms(index, order.Role, order.Name, Number(index, order, earlier), Hosts(order.Role, order.Hosts, order.Name), order.Lifetime, now);
    }

    /// <summary>Returns the terms of a renewed certificate. Only the validity period changes.</summary>
    public static (MemberTerms Terms, IssuedCertificate Earlier) Renew(AuthorityIndex index, string name, TimeSpan lifetime, DateTimeOffset now)
    {
        RequireLifetime(lifetime);
        if (index.Of(name) is not [.., { } last])
        {
            throw new ArgumentException(Unknown(index, name));
        }

        return last.RevokedAt is { } at
            ? throw new ArgumentException($"the certificate of '{name}' was revoked at {at:u} and cannot be renewed. Issue a "
                + $"new one with `fedactors provision issue`; {Kept(last)}.")
            : (Terms(index, last.Role, last.Name, last.Number, last.Hosts, lifetime, now), last);
    }

    /// <summary>Rejects a key that belongs to another member or was revoked.</summary>
    public static void RequireOwnKey(AuthorityIndex index, string name, string publicKey)
    {
        if (index.Certificates.FirstOrDefault(certificate => certificate.PublicKey == publicKey && certificate.Name != name) is { } other)
        {
            throw new ArgumentException($"the key in the request belongs to '{other.Name}'; every site must create its own key "
                + "with `fedactors provision request`.");
        }

        if (index.Certificates.FirstOrDefault(certificate => certificate.PublicKey == publicKey && certificate.RevokedAt is not null) is { } revoked)
        {
            throw new ArgumentException($"the key in the request was revoked at {revoked.RevokedAt:u} and cannot be certified "
                + "again; create a new one with `fedactors provision request`.");
        }
    }

    /// <summary>Returns the error message for an unknown name.</summary>
    public static string Unknown(AuthorityIndex index, string name)
    {
        const int NamesShown = 12;
        string[] names = [.. index.Certificates.Select(certificate => certificate.Name).Distinct().Order(StringComparer.Ordinal)];
        string known = names.Length == 0 ? "nothing has been issued yet"
            : $"issued so far: {string.Join(", ", names.Take(NamesShown))}{(names.Length > NamesShown ? $" and {names.Length - NamesShown} more (`fedactors provision list`)" : "")}";
        return $"no certificate has been issued to '{ShownText.Shorten(name, 80)}'; {known}.";
    }

    private static MemberTerms Terms(
        AuthorityIndex index, PeerRole role, string name, int? number, IReadOnlyList<string> hosts, TimeSpan lifetime, DateTimeOffset now)
    {
        // Cap the expiry at the root's expiry. Otherwise the certificate would be listed as valid but be refused.
        DateTimeOffset ends = now + lifetime < index.Current.NotAfter ? now + lifetime : index.Current.NotAfter;
        return new MemberTerms(index.Federation, role, name, number, hosts, now - ClockSlack, ends);
    }

    private static int? Number(AuthorityIndex index, IssueOrder order, IReadOnlyList<IssuedCertificate> earlier)
    {
        if (order.Role != PeerRole.Node)
        {
            return order.Number is null ? null : throw new ArgumentException($"--number is {order.Number}, but only nodes have "
                + $"numbers; '{order.Name}' has the role {PeerUrn.Word(order.Role)}. Omit --number.");
        }

        if (earlier is [.., { Number: { } own }])
        {
            return order.Number is null || order.Number == own ? own
                : throw new ArgumentException($"--number is {order.Number}; '{order.Name}' has had the number {own} since its "
                    + "first certificate, and the number cannot be changed.");
        }

        var taken = index.Certificates.Where(certificate => certificate.Number is not null).GroupBy(certificate => certificate.Number!.Value).ToDictionary(group => group.Key, group => group.First().Name);
        if (order.Number is { } wanted)
        {
            return wanted < 0 ? throw new ArgumentException($"--number is {wanted}; it must be 0 or more.")
                : taken.TryGetValue(wanted, out string? owner) ? throw new ArgumentException(
                    $"--number is {wanted}, which is already assigned to '{owner}'. Omit --number to get an unused one.")
                : wanted;
        }

        return Enumerable.Range(0, taken.Count + 1).First(number => !taken.ContainsKey(number));
    }

    private static IReadOnlyList<string> Hosts(PeerRole role, IReadOnlyList<string> hosts, string name)
    {
        if (role != PeerRole.Seed)
        {
            return hosts.Count == 0 ? [] : throw new ArgumentException($"--host is {hosts[0]}, but only seed nodes have hosts; "
                + $"'{name}' has the role {PeerUrn.Word(role)} and accepts no connections. Omit --host.");
        }

        return hosts.Count > 0 ? [.. hosts.Select(HostName.Require).Distinct()]
            : throw new ArgumentException("--host is missing; a seed node's certificate must name the hosts and addresses at "
                + "which nodes reach it, for example --host seed-1.example.org --host 10.0.0.5.");
    }

    private static void RequireLifetime(TimeSpan lifetime)
    {
        if (lifetime < LifetimeMin || lifetime > LifetimeMax)
        {
            throw new ArgumentException($"the certificate's lifetime is {lifetime.TotalDays:0.###} days; allowed: up to "
                + $"{LifetimeMax.TotalDays} (the default is 30).");
        }
    }

    private static string Kept(IssuedCertificate certificate) =>
        certificate.Number is { } number ? $"the site keeps the number {number}" : "the name stays the same";
}

internal static partial class HostName
{
    private const int LengthMax = 253;

    /// <summary>Returns the host in the canonical form used in certificates.</summary>
    /// <exception cref="ArgumentException">The text is neither a host name nor an IP address.</exception>
    public static string Require(string host)
    {
        if (host.Contains('.') || host.Contains(':'))
        {
            if (IPAddress.TryParse(host, out IPAddress? address) && (host.Contains(':') || host == address.ToString()))
            {
                return address.ToString();
            }
        }

        string lower = host.ToLowerInvariant();
        return lower.Length <= LengthMax && Pattern().IsMatch(lower) ? lower : throw new ArgumentException(
            $"'{host}' is not a valid host. Use a DNS name such as seed-1.example.org or an address such as 10.0.0.5, without a "
            + "scheme, port or wildcard.");
    }

    // The last label must not be numeric, so that 10.0.0.300 is rejected as a mistyped address.
    [GeneratedRegex(@"\A(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)*(?![0-9]+\z)[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\z")]
    private static partial Regex Pattern();
}
