using System.Text.RegularExpressions;

namespace FedActors.Data.Texts;

/// <summary>Text split into examples. Each example is a sequence of character codes, labelled with the next character.</summary>
/// <param name="Examples">The examples, float32[n x length].</param>
/// <param name="Notes">Notes about what was read, without final full stops.</param>
internal sealed partial record TextExamples(ExampleSet Examples, IReadOnlyList<string> Keys, Alphabet Alphabet, IReadOnlyList<string> Notes)
{
    private const int NamesMax = 8;

    /// <exception cref="MalformedInputException">There is no text, or it is too short for one example.</exception>
    public static TextExamples Read(string path, TextOptions options)
    {
        var owned = new SortedDictionary<string, StringBuilder>(StringComparer.Ordinal);
        StringBuilder Of(string owner) => owned.TryGetValue(owner, out StringBuilder? known) ? known : owned[owner] = new StringBuilder();
        string[] files;
        try
        {
            files = Directory.Exists(path) ? [.. Directory.EnumerateFiles(path, "*", SearchOption.AllDirectories).Where(file => !Path.GetFileName(file).StartsWith('.')).Order(StringComparer.Ordinal)] : [path];
            foreach (string file in files)
            {
                string text = Open(file, options.Encoding).ReplaceLineEndings("\n");
                if (options.By == TextOwner.Speaker)
                {
                    Share(text, Of);
                }
                else
                {
                    Of(file == path ? Path.GetFileName(file) : Path.GetRelativePath(path, file)).Append(text);
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path,
                $"{(File.Exists(path) || Directory.Exists(path) ? error.Message.TrimEnd('.') : "the file or folder does not exist")}. "
                + "Set data.text.file to a text file or a folder of text files.");
        }

        var alphabet = new Alphabet(options.Characters);
        var keys = new List<string>();
        var labels = new List<int>();
        var features = new List<float>();
        long unknown = 0, characters = 0;
        foreach ((string owner, StringBuilder said) in owned)
        {
            int[] numbers = [.. $"{said}".Select(character => alphabet[character])];
            (unknown, characters) = (unknown + numbers.Count(number => number == 0), characters + numbers.Length);
            for (int start = 0; start + options.Length < numbers.Length; start += options.Step)
            {
                features.AddRange(numbers.AsSpan(start, options.Length).ToArray().Select(number => (float)number));
                labels.Add(numbers[start + options.Length]);
                keys.Add(owner);
            }
        }

        if (labels.Count == 0)
        {
            throw new MalformedInputException(path,
                $"the text has {characters} characters, too few for one example of {options.Length} characters "
                + "(data.text.length) plus the character to predict.");
        }

        string[] owners = [.. keys.Distinct()];
        List<string> notes = [$"{path}: {labels.Count} examples of {options.Length} characters from {owners.Length} "
            + $"{(options.By == TextOwner.Speaker ? "speaker" : "file")}{(owners.Length == 1 ? "" : "s")} "
            + $"({string.Join(", ", owners.Take(NamesMax))}{(owners.Length > NamesMax ? ", ..." : "")})"];
        if (unknown > 0)
        {
            notes.Add(
                $"{unknown} of the text's {characters} characters are not in the alphabet and are all treated as the same "
                + "character; to distinguish them, list them in data.text.characters, for example \"äöü\"");
        }

        return new TextExamples(ExampleSet.Classification([.. features], options.Length, [.. labels], alphabet.Count), keys, alphabet, notes);
    }

    /// <summary>Assigns the text after each speaker's name to that speaker. Text before the first name is dropped.</summary>
    private static void Share(string text, Func<string, StringBuilder> of)
    {
        StringBuilder? speaking = null;
        foreach (string line in text.Split('\n'))
        {
            Match found = Speaker().Match(line);
            if (found.Success)
            {
                speaking = of(found.Groups["name"].Value);
            }

            string rest = found.Success ? found.Groups["said"].Value : line;
            if (rest.Length > 0 || !found.Success)
            {
                speaking?.Append(rest).Append('\n');
            }
        }
    }

    public static string Open(string file, string? encoding)
    {
        var text = new TextEncoding(() => CheckedGzip.Open(File.OpenRead(file), file), file, "data.text.encoding", encoding);
        try
        {
            using StreamReader reader = text.Open(DecoderFallback.ExceptionFallback);
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            throw text.DescribeInvalidBytes();
        }
    }

    /// <summary>
    /// Matches a speaker's name, either alone on a line ("First Citizen:" or "HAMLET.") or before the speech ("Anna: I am
    /// here").
    /// </summary>
    [GeneratedRegex(@"^\s*(?<name>\p{Lu}[\p{L}\p{M}'’-]*( [\p{L}\p{M}'’-]+){0,3})(:(\s+(?<said>.*))?|\.\s*)$", RegexOptions.CultureInvariant)]
    private static partial Regex Speaker();
}

/// <summary>Options for text from which a model learns to predict the next character.</summary>
internal sealed record TextOptions
{
    public string? File { get; init; }

    public int Length { get; init; } = 80;

    public int Step { get; init; } = 10;

    public string Characters { get; init; } = "";

    public TextOwner By { get; init; }

    public string? Encoding { get; init; }

    public double TestShare { get; init; } = 0.1;
}

internal enum TextOwner
{
    File,
    Speaker,
}

/// <summary>
/// Maps characters to codes, which also serve as class indices. The mapping does not depend on the data, so it is the same at
/// all sites. Code 0 is for unknown characters, followed by newline, the printable ASCII characters, and any characters that
/// the run adds.
/// </summary>
internal sealed class Alphabet
{
    private const char First = ' ', Last = '~';

    private readonly Dictionary<char, int> _numbers = [];

    /// <param name="more">The characters to include in addition to the ASCII characters.</param>
    public Alphabet(string more)
    {
        foreach (char character in Enumerable.Range(First, Last - First + 1).Select(code => (char)code).Prepend('\n').Concat(more))
        {
            _numbers.TryAdd(character, _numbers.Count + 1);
        }
    }

    public int Count => _numbers.Count + 1;

    public int this[char character] => _numbers.GetValueOrDefault(character);

    public IReadOnlyList<string> Names => ["other", .. _numbers.OrderBy(known => known.Value).Select(known => known.Key switch { '\n' => "end of line", ' ' => "space", var character => $"{character}" })];
}
