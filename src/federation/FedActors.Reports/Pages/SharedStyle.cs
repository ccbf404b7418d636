namespace FedActors.Reports.Pages;

/// <summary>
/// Markup and style rules that are shared by the reports and the site's web page. They work without JavaScript.
/// </summary>
internal static class SharedStyle
{
    private const int DigestShown = 12;

    /// <summary>
    /// Shades each edge of a <c>scroll</c> element beyond which content is hidden, because phones show no scroll bar. The
    /// shadows are fixed; overlays that scroll with the content cover them at either end. The page must define the CSS
    /// variables <c>--card</c> and <c>--soft</c>.
    /// </summary>
    public const string Css = """

        .scroll { overflow-x: auto; background: linear-gradient(to right, var(--card) 60%, transparent) left / 48px 100% local,
          linear-gradient(to left, var(--card) 60%, transparent) right / 48px 100% local,
          linear-gradient(to right, color-mix(in srgb, var(--soft) 55%, transparent), transparent) left / 22px 100%,
          linear-gradient(to left, color-mix(in srgb, var(--soft) 55%, transparent), transparent) right / 22px 100%;
          background-repeat: no-repeat; }
        .digest { cursor: pointer; overflow-wrap: anywhere; }
        @media screen { .digest:not(:focus) span { display: none; } .digest:not(:focus)::after { content: "…"; } }
        @media print { .scroll { background: none; } }

        """;

    /// <summary>Returns text as a code element. A SHA-256 digest is shortened on screen until it is clicked or focused.</summary>
    public static string Code(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigit)
        ? $"<code class=\"digest\" tabindex=\"0\" title=\"{text}\">{text[..DigestShown]}<span>{text[DigestShown..]}</span></code>"
        : $"<code>{ShownText.Escape(text)}</code>";
}
