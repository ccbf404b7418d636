namespace FedActors.Seed.Page;

/// <summary>The dashboard's HTML, and a content security policy that allows only the dashboard's own script and styles.</summary>
internal sealed record PageFile(byte[] Html, string Policy)
{
    // The script files share one JavaScript scope and run in this order.
    private static readonly string[] Scripts =
        ["format.js", "state.js", "summary.js", "chart.js", "trial.js", "sites.js", "rounds.js", "report.js", "controls.js",
            "nodes.js", "catalogue.js", "timeline.js", "poll.js"];

    /// <summary>Assembles the page from this assembly's resources, so that a browser needs only one request.</summary>
    public static PageFile Load()
    {
        string style = Read("page.css") + TimelineStyle.Css.ReplaceLineEndings("\n");
        string script = $"'use strict';\n{string.Join('\n', Scripts.Select(Read))}";
        string html = Read("page.html")
            .Replace("<style></style>", $"<style>{style}</style>", StringComparison.Ordinal)
            .Replace("<script></script>", $"<script>{script}</script>", StringComparison.Ordinal);

        // Also allow the study report's style sheet, because the frame that shows the report inherits this content security
        // policy.
        return new PageFile(
            Encoding.UTF8.GetBytes(html),
            $"default-src 'none'; script-src {Hash(script)}; style-src {Hash(style)} {Hash(StudyStyle.Css)}; "
            + "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'");
    }

    private static string Read(string name)
    {
        using var reader = new StreamReader(typeof(PageFile).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    private static string Hash(string text) => $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}'";
}
