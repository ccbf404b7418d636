namespace FedActors.Core.Metrics;

/// <summary>Aligns text in a terminal, where the characters of East Asian scripts are twice as wide as letters.</summary>
internal static class TextWidth
{
    public static int Measure(string text) =>
        text.Length + text.Count(letter => letter is (>= '\u2E80' and <= '\uD7A3') or (>= '\uFF01' and <= '\uFF60'));

    public static string AlignLeft(string text, int width) => text + Fill(text, width);

    public static string AlignRight(string text, int width) => Fill(text, width) + text;

    private static string Fill(string text, int width) => new(' ', Math.Max(0, width - Measure(text)));
}
