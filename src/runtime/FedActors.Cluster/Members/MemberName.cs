using Akka.Actor;

namespace FedActors.Cluster.Members;

/// <summary>The identity of a cluster member: the role and name from its certificate, which also form its address.</summary>
/// <param name="Role">Seed node or site node.</param>
/// <param name="Name">See <see cref="SiteNames"/>.</param>
internal readonly record struct MemberName(PeerRole Role, string Name)
{
    /// <summary>The name of every member's actor system. Akka.Cluster requires it to be identical on all members.</summary>
    public const string System = "fedactors";

    /// <summary>The transport's name in Akka.Remote. Addresses begin with <c>akka.fed://</c>.</summary>
    public const string Scheme = "fed";

    /// <summary>A placeholder port number. The transport does not use ports, but Akka requires one in every address.</summary>
    public const int Port = 1;

    /// <summary>The cluster role of seed nodes.</summary>
    public const string SeedRole = "seed";

    /// <summary>The cluster role of the sites' nodes.</summary>
    public const string CentreRole = "centre";

    // Akka.Cluster elects the member with the lowest address as its leader. These host prefixes make seed nodes sort before
    // sites' nodes.
    private const string SeedPrefix = "seed.", CentrePrefix = "site.";

    // A host is ASCII, so any other name is written as the hexadecimal digits of its UTF-8, in labels of a length that DNS
    // allows. No name has a dot, so this prefix cannot be the start of one.
    private const string EncodedPrefix = CentrePrefix + "x.";
    private const int LabelBytesMax = 31;

    public bool IsSeed => Role == PeerRole.Seed;

    public string ClusterRole => IsSeed ? SeedRole : CentreRole;

    public string Host => Ascii.IsValid(Name)
        ? (IsSeed ? SeedPrefix : CentrePrefix) + Name
        : EncodedPrefix + string.Join('.', Encoding.UTF8.GetBytes(Name).Chunk(LabelBytesMax).Select(Convert.ToHexStringLower));

    /// <summary>The address in the form that other members use.</summary>
    public Address Address => new("akka." + Scheme, System, Host, Port);

    /// <summary>The address in the form that the transport uses.</summary>
    internal Address TransportAddress => new(Scheme, System, Host, Port);

    /// <summary>Returns the member that a certificate identifies, or null for an operator's certificate.</summary>
    public static MemberName? Of(PeerIdentity identity) =>
        PeerUrn.IsPerson(identity.Role) ? null : new MemberName(identity.Role, identity.Name);

    /// <summary>Returns the member with the given address, or null if the address does not belong to this cluster.</summary>
    public static MemberName? Of(Address address) =>
        address.Host is { } host && address.System == System && address.Port == Port && address.Protocol.EndsWith(Scheme, StringComparison.Ordinal) ? Parse(host) : null;

    /// <summary>Parses the host part of a member's address. Returns null if it is invalid.</summary>
    public static MemberName? Parse(string host)
    {
        MemberName? member = host switch
        {
            _ when host.StartsWith(EncodedPrefix, StringComparison.Ordinal) =>
                Of(PeerRole.Node, Decode(host[EncodedPrefix.Length..])),
            _ when host.StartsWith(CentrePrefix, StringComparison.Ordinal) => Of(PeerRole.Node, host[CentrePrefix.Length..]),
            _ when host.StartsWith(SeedPrefix, StringComparison.Ordinal) => Of(PeerRole.Seed, host[SeedPrefix.Length..]),
            _ => null,
        };

        // A member has only one address.
        return member?.Host == host ? member : null;
    }

    /// <summary>Formats the role and name, for example "seed alpha".</summary>
    public override string ToString() => $"{(IsSeed ? "seed" : "node")} {Name}";

    private static MemberName? Of(PeerRole role, string name) => SiteNames.IsName(name, role) ? new MemberName(role, name) : null;

    /// <summary>Decodes up to the first invalid digit.</summary>
    private static string Decode(string labels)
    {
        var bytes = new byte[labels.Length / 2];
        _ = Convert.FromHexString(labels.Replace(".", "", StringComparison.Ordinal), bytes, out _, out int length);
        return Encoding.UTF8.GetString(bytes, 0, length);
    }
}
