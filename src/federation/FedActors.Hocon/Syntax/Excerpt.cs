namespace FedActors.Hocon.Syntax;

/// <summary>Shortens configuration text for error messages, hides passwords, and makes control characters visible.</summary>
internal static class Excerpt
{
    public static string Of(string text, int lengthMax)
    {
        text = Passwords.Hide(text);
        var end = Math.Min(text.Length, lengthMax);
        // Do not split a surrogate pair, which would be shown as a question mark.
        if (end < text.Length && char.IsHighSurrogate(text[end - 1]))
            end--;
        var shown = new StringBuilder(end);
        foreach (var c in text.AsSpan(0, end))
        {
            _ = c switch
            {
                '\n' => shown.Append("\\n"),
                '\r' => shown.Append("\\r"),
                '\t' => shown.Append("\\t"),
                _ when char.IsControl(c) => shown.Append("\\u").Append(((int)c).ToString("x4", CultureInfo.InvariantCulture)),
                _ => shown.Append(c),
            };
        }

        return end < text.Length ? shown.Append("...").ToString() : shown.ToString();
    }
}
