namespace FedActors.Reports.Tabular.Studies;

/// <summary>Says who trained a study's model, who scored it, and what the sites did over time.</summary>
internal static class AttendanceSection
{
    /// <summary>Returns null if there is nothing to list: every site has done all of its work, or the sites were fixed.</summary>
    public static ResultTable? Tabulate(StudyResult result)
    {
        StudyAttendance? attendance = result.Attendance;
        if (attendance is null || attendance.Sites.All(site => site.Scored && site.Work == attendance.Sums))
        {
            return null;
        }

        string[] Describe(SiteAttendance site) =>
        [
            site.Site, $"{site.Sums} of {attendance.Sums}", Figures.Percent(attendance.MeasureWork(site.Site)),
            site.Scored ? "yes" : "no",
        ];
        string unfitted = string.Join(", ", attendance.Sites.Where(site => site.IsUnfitted).Select(site => site.Site));
        string?[] notes =
        [
            StudyBasis.Read(result).DescribeThroughout() is { } throughout ? $"{StudyNumbers.Capitalised(throughout)}." : null,
            attendance.Restarts == 0 ? null : "The fit began again when its sites changed. Only the last fit counts here.",
            unfitted.Length == 0 ? null
                : $"The model was not fitted to the rows of {unfitted}, which took part only in other steps, such as preparing "
                    + "the features.",
        ];
        return new ResultTable(
            "Who trained and who scored", ["site", "steps trained", "work per step", "scored"],
            [.. attendance.Sites.Select(Describe)])
        {
            Note = notes is [null, null, null] ? null : string.Join(' ', notes.OfType<string>()),
        };
    }

    public static void Draw(ResultDocument page, StudyResult result, StudyCourse? course)
    {
        if (Tabulate(result) is { } table)
        {
            page.Table(table);
        }
        else if (result.Attendance is not null)
        {
            page.Paragraph("Each of these sites took part in every step of training and of scoring.");
        }

        if (course is null)
        {
            return;
        }

        page.Append(TimelineSection.Draw(course.ViewTimeline()));
        foreach (string line in ParticipationReport.Lines(course.Participation).Concat(TimeReport.Lines(course.Time)))
        {
            page.Paragraph($"{StudyNumbers.Capitalised(line).TrimEnd('.')}.");
        }
    }
}
