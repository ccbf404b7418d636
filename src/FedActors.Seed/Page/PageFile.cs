namespace FedActors.Seed.Page;

/// <summary>The dashboard's HTML and the content security policy that allows only its own script and styles.</summary>
internal sealed record PageFile(byte[] Html, string Policy)
{
    /// <summary>Loads the page from this assembly's resources.</summary>
    public static PageFile Load()
    {
        using Stream stream = typeof(PageFile).Assembly.GetManifestResourceStream("page.html")!;
        using var copy = new MemoryStream();
        stream.CopyTo(copy);
        string text = Encoding.UTF8.GetString(copy.ToArray());

        // The frame that shows a study's report inherits the policy.
        return new PageFile(copy.ToArray(),
            $"default-src 'none'; script-src {Hash(Content("script"))}; style-src {Hash(Content("style"))} {Hash(StudyStyle.Css)}; "
            + "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");

        string Content(string element)
        {
            int begin = text.IndexOf($"<{element}>", StringComparison.Ordinal) + element.Length + 2, end = text.IndexOf($"</{element}>", begin, StringComparison.Ordinal);
            return text[begin..end];
        }
    }

    private static string Hash(string text) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";
}
