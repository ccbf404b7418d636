# Writes a made-up table of visits and R's results for it. Run it in this folder.
library(survival)
library(splines)
set.seed(44)
n <- 160
people <- data.frame(
  site = sample(letters[1:4], n, TRUE), id = 100 + 1:n, age = round(rnorm(n, 60, 11)), sex = sample(c("f", "m"), n, TRUE),
  weight = round(rnorm(n, 78, 12), 1), height = round(rnorm(n, 1.72, 0.09), 2), frailty = rnorm(n))
d <- people[rep(1:n, sample(1:3, n, TRUE)), ]
rows <- nrow(d)
d$ward <- sample(c("icu", "medical", "surgical"), rows, TRUE)
d$marker <- ifelse(runif(rows) < 0.2, NA, round(rlnorm(rows), 2))
d$time <- ceiling(rexp(rows, exp(d$frailty / 2) / 15))
d$stop <- ave(d$time, d$id, FUN = cumsum)
d$start <- d$stop - d$time
d$admitted <- as.Date("2023-11-01") + sample(200, rows, TRUE)
d$discharged <- d$admitted + d$time
d$event <- rbinom(rows, 1, plogis(d$frailty + (d$age - 55) / 20))
d$cause <- factor(ifelse(d$event == 0, "censored", sample(c("death", "progression"), rows, TRUE)))
d$pressure <- round(100 + d$weight / d$height^2 + 6 * d$frailty + rnorm(rows, 0, 4), 1)
d <- d[sample(rows), names(d) != "frailty"]
write.csv(d, "visits.csv", row.names = FALSE, quote = FALSE, na = "")

steps <- function(m, cause = NULL) {
  s <- summary(m, times = c(5, 12, 30))
  pick <- function(values) if (is.null(cause)) values else values[, match(cause, m$states)]
  table <- data.frame(group = s$strata, time = s$time, se = pick(s$std.err), lower = pick(s$lower), upper = pick(s$upper))
  if (is.null(cause)) cbind(table, survival = s$surv) else cbind(table, incidence = pick(s$pstate))
}

result <- function(call) {
  m <- eval(call)
  c(list(file = "visits.csv", call = deparse1(call)),
    if (inherits(m, "survfitms")) list(death = steps(m, "death"), progression = steps(m, "progression"))
    else if (inherits(m, "survfit")) list(at = steps(m))
    else list(terms = data.frame(term = names(coef(m)), estimate = coef(m), se = sqrt(diag(vcov(m))), row.names = NULL)),
    if (inherits(m, "glm")) list(se_g = sqrt(diag(sandwich::vcovCL(m, ~id))), fitted = fitted(m)[1:3]))
}

kept <- subset(d, age >= 49 & age <= 67) # Five or more people have each of these ages, so no knot moves.
results <- lapply(FUN = result, alist(
  study = glm(pressure ~ I(weight / height^2) + ns(age, df = 3), gaussian, kept),
  arithmetic = glm(pressure ~ I(weight / height^2) + scale(age) * sex + I(ward %in% c("icu", "surgical")), gaussian, d),
  conditions = glm(event ~ cut(age, c(0, 50, 65, Inf)) + pmin(weight, 85) + I(sex == "f" & height >= 1.7), binomial, d),
  missing = glm(I(pressure > 126) ~ is.na(marker) + ifelse(is.na(marker), 1, log(marker)), binomial, d),
  dates = glm(pressure ~ as.numeric(discharged - admitted) + I(admitted >= as.Date("2024-02-29")), gaussian, d),
  spline = glm(event ~ ns(weight, df = 4) + sex, binomial, d),
  knots = glm(pressure ~ ns(age, knots = c(55, 65), Boundary.knots = c(45, 75)) * sex, gaussian, d),
  `cluster-glm` = glm(event ~ age + sex + offset(log(stop - start)), poisson, d),
  `cox-spline` = coxph(Surv(time, cause == "death") ~ ns(age, df = 3) + strata(site), d),
  `cox-start-stop` = coxph(Surv(start, stop, event) ~ age + ward + strata(site), d),
  `cox-cluster` = coxph(Surv(start, stop, event) ~ age + ward + cluster(id) + strata(site), d),
  `aalen-johansen` = survfit(Surv(time, cause) ~ sex, d),
  `kaplan-meier` = survfit(Surv(start, stop, event) ~ sex, d),
  `kaplan-meier-cluster` = survfit(Surv(time, event) ~ ward, d, cluster = id, robust = TRUE),
  `start-stop-cluster` = survfit(Surv(start, stop, event) ~ sex, d, cluster = id, robust = TRUE),
  `aalen-johansen-cluster` = survfit(Surv(time, cause) ~ sex, d, cluster = id, robust = TRUE)))
lines <- sprintf('"%s":%s', names(results), sapply(results, jsonlite::toJSON, auto_unbox = TRUE, digits = I(12)))
writeLines(c('{"results":{', paste(lines, collapse = ",\n"), "}}"), "reference.json")
