using System.Net;

namespace FedActors.Sites.Pages;

/// <summary>
/// HTML built from an interpolated string. Every value that is not itself <see cref="Html"/> is escaped automatically.
/// </summary>
[InterpolatedStringHandler]
internal readonly struct Html
{
    private readonly StringBuilder? _text;

    public Html(int literalLength, int formattedCount) => _text = new StringBuilder(literalLength + (16 * formattedCount));

    public static Html Of(Html markup) => markup;

    /// <summary>Wraps markup that is part of the program, such as a style sheet, without escaping it.</summary>
    public static Html Trusted(string markup)
    {
        var html = new Html(markup.Length, 0);
        html.AppendLiteral(markup);
        return html;
    }

    public static Html If(bool isShown, Html markup) => isShown ? markup : default;

    public void AppendLiteral(string markup) => _text!.Append(markup);

    public void AppendFormatted(string? text) => _text!.Append(WebUtility.HtmlEncode(SafeText.Visible(text ?? "")));

    public void AppendFormatted(int? number) => AppendFormatted(number?.ToString(CultureInfo.InvariantCulture));

    public void AppendFormatted(Html markup) => _text!.Append(markup._text);

    public void AppendFormatted(IEnumerable<Html> parts)
    {
        foreach (Html part in parts)
        {
            AppendFormatted(part);
        }
    }

    public override string ToString() => _text?.ToString() ?? "";
}
