using static FedActors.Sites.Pages.Html;

namespace FedActors.Sites.Pages;

/// <summary>The files of a run's code and their changed lines, as part of a request in the site's page.</summary>
internal static class CodeView
{
    private const int CharactersMax = 1 << 20;

    public static Html Link(RequestStatus status) => If(status.Request?.Code is not null,
        $"""<p><a href="site?code={status.Digest}#code-{status.ShortDigest}">Show all of the code</a></p>""");

    public static Html Section(RequestStatus status, CodeDifference? code)
    {
        if (code is null)
        {
            return $"""<p class="changed">{CodeDifference.Absent}</p>""";
        }

        long length = 0;
        Html[] lines = [.. code.Lines().TakeWhile(line => (length += line.Text.Length) <= CharactersMax)
            .Select(line => Of($"""<span class="{SettingType.Kebab(line.Kind)}">{line.Text}</span>"""))];
        return $"""
            <div class="source" id="code-{status.ShortDigest}">
              <h3>{code.Title}</h3>
              <pre>{code.Files.Select(file => Of($"<span>{file.ToString()}</span>"))}</pre>
              {If(lines.Length > 0, $"<pre>{lines}</pre>")}
              {If(length > CharactersMax, $"""
                  <p class="changed">The rest is too long for this page. Read it with
                  <code>fedactors site code {status.ShortDigest} --kit DIR</code>.</p>
                  """)}
              {If(code.Warning is not null, $"""<p class="changed">{code.Warning}</p>""")}
              {If(code.Earlier is not null, Link(status))}
            </div>
            """;
    }
}
