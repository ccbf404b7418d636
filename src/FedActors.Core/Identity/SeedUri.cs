namespace FedActors.Core.Identity;

/// <summary>
/// The address of a seed node: <c>https://HOST[:PORT]</c>, or <c>wss://HOST[:PORT][/PATH]</c> behind an ingress that ends TLS.
/// </summary>
internal static class SeedUri
{
    /// <summary>What to expect, for error messages.</summary>
    public const string Rule = "an https address with only a host and port, such as https://seed-1.example.org:7443, or "
        + "wss://HOST[:PORT][/PATH] behind an HTTPS ingress";

    /// <summary>Returns null if the text is not such an address.</summary>
    public static Uri? Parse(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? seed)
            && seed is { Query: "", Fragment: "", UserInfo: "", Host.Length: > 0 }
        && (seed.IsIngress() ? seed.AbsolutePath.All(IsPathCharacter) : seed is { Scheme: "https", AbsolutePath: "/" })
            ? seed : null;

    public static bool IsIngress(this Uri seed) => seed.Scheme == Uri.UriSchemeWss;

    /// <summary>The canonical form, for files, messages and the wire.</summary>
    public static string Text(this Uri seed) =>
        seed.GetLeftPart(seed.AbsolutePath == "/" ? UriPartial.Authority : UriPartial.Path);

    /// <summary>
    /// The address of one of the seed node's routes. The ingress's path becomes the fragment, which is not sent.
    /// </summary>
    public static Uri At(this Uri seed, string route) => new(seed, seed.IsIngress() ? $"{route}#{seed.AbsolutePath}" : route);

    /// <summary>The inverse of <see cref="At"/>.</summary>
    public static Uri Of(Uri route) => new(route.GetLeftPart(UriPartial.Authority) + route.Fragment.TrimStart('#'));

    // Excludes the separators of an invitation, and everything that a shell would interpret.
    private static bool IsPathCharacter(char each) => char.IsAsciiLetterOrDigit(each) || each is '/' or '-' or '_' or '.';
}
